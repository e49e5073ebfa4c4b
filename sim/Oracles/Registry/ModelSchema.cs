using System.Linq;

namespace Testbed.Sim.Oracles;

/// <summary>One version of a subject in the <see cref="ModelRegistry"/>.</summary>
internal sealed record ModelSchema(string Subject, int Version, int Id, ModelDefinition Content)
{
    public bool IsDeleted { get; init; }

    /// <summary>The guid that an import has given, or null.</summary>
    public string? GivenGuid { get; init; }

    public string Context => ModelRegistry.ContextOf(Subject);

    public string Guid => GivenGuid ?? Content.Guid;

    public bool HasGuid(string guid) => guid == GivenGuid || guid == Content.Guid;

    public bool RefersTo(ModelSchema other) => Content.References.Any(
        it => (ModelRegistry.Qualify(it.Subject, Context), it.Version) == (other.Subject, other.Version));

    public override string ToString() =>
        $"{Subject}/{Version}: id {Id}, {Content}, guid {Guid}{(IsDeleted ? ", deleted" : "")}";
}
