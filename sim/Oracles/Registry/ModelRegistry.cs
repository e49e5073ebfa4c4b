using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Config = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The content of a schema registry, as plain lists. Requests change it directly, so it knows neither records
/// nor indexes. A context is its prefix, such as ":.shop:", and the default context is empty.
/// </summary>
internal sealed record ModelRegistry
{
    public const string Root = ":.__GLOBAL:";

    /// <summary>In the order in which their records were last written.</summary>
    public ImmutableList<ModelSchema> Schemas { get; init; } = [];

    /// <summary>The JSON of each field, by subject or context.</summary>
    public ImmutableSortedDictionary<string, Config> Configs { get; init; } = TextOrder.Empty<Config>();

    public ImmutableSortedDictionary<string, string> Modes { get; init; } = TextOrder.Empty<string>();

    /// <summary>By context. Deletions never lower or remove an entry.</summary>
    public ImmutableSortedDictionary<string, int> HighestIds { get; init; } =
        TextOrder.Empty<int>().Add("", 0);

    public ImmutableSortedSet<string> Contexts { get; init; } =
        ImmutableSortedSet.Create(StringComparer.Ordinal, "");

    public IEnumerable<string> Subjects =>
        Schemas.Select(static it => it.Subject).Distinct().Order(StringComparer.Ordinal);

    public static string ContextOf(string subject) =>
        subject.StartsWith(":.", StringComparison.Ordinal) ? subject[..(subject.IndexOf(':', 1) + 1)] : "";

    public static string NameOf(string subject) => subject[ContextOf(subject).Length..];

    /// <summary>Puts a subject that names no context into the given context.</summary>
    public static string Qualify(string subject, string context) => ContextOf(subject) switch
    {
        "" => context + subject,
        ":.:" => NameOf(subject),
        _ => subject,
    };

    /// <summary>Whether the scope is the subject itself, its context, or the root.</summary>
    public static bool Covers(string scope, string subject) =>
        scope == Root || scope == subject || scope == ContextOf(subject);

    public List<ModelSchema> Versions(string subject, bool withDeleted = false) =>
    [
        .. Schemas.Where(it => it.Subject == subject && (withDeleted || !it.IsDeleted))
            .OrderBy(static it => it.Version),
    ];

    public ModelSchema? Find(string subject, int version) =>
        Schemas.Find(it => it.Subject == subject && it.Version == version);

    public List<ModelSchema> WithId(string context, int id) =>
        [.. Schemas.Where(it => it.Id == id && it.Context == context)];

    /// <summary>Returns the subjects that a read tries, the one of the default context first.</summary>
    public IEnumerable<string> Namesakes(string subject) =>
        ContextOf(subject) is "" ? HighestIds.Keys.Select(it => it + subject) : [subject];

    public string OwnerOf(string subject, bool withDeleted) =>
        Namesakes(subject).FirstOrDefault(it => Versions(it, withDeleted) is not [], subject);

    public string Unaliased(string subject) =>
        Configs.Find(subject)?.Find("alias") is { } alias
            ? Qualify((string)JsonNode.Parse(alias)!, ContextOf(subject))
            : subject;

    /// <summary>Returns the configs that apply to a subject, the nearest first.</summary>
    public IEnumerable<Config> ConfigsOver(string subject) =>
        ScopesOf(subject).Where(Configs.ContainsKey).Select(it => Configs[it]);

    public JsonNode? Inherited(string subject, string field) => JsonNode.Parse(
        ConfigsOver(subject).FirstOrDefault(it => it.ContainsKey(field))?[field] ?? "null");

    public string LevelOf(string subject) => (string?)Inherited(subject, "compatibilityLevel") ?? "BACKWARD";

    public string ModeOf(string subject)
    {
        var modes = ScopesOf(subject).Where(Modes.ContainsKey).Select(it => Modes[it]).ToList();
        return modes.Find(static it => it == "READONLY_OVERRIDE") ?? modes.FirstOrDefault("READWRITE");
    }

    public ModelRegistry With(ModelSchema schema) => this with
    {
        Schemas = Schemas.RemoveAll(it => (it.Subject, it.Version) == (schema.Subject, schema.Version))
            .Add(schema),
        HighestIds = HighestIds.SetItem(
            schema.Context, int.Max(schema.Id, HighestIds.Find(schema.Context))),
        Contexts = Contexts.Add(schema.Context),
    };

    private static string[] ScopesOf(string subject) => [subject, ContextOf(subject), Root];
}
