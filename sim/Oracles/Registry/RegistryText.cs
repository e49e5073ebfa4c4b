using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Foundation;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>Compares the whole state of a broker's registry with a <see cref="ModelRegistry"/>.</summary>
internal static class RegistryText
{
    /// <summary>Describes the first difference, or returns null.</summary>
    public static string? Difference(ModelRegistry model, RegistryState state)
    {
        var versions = state.Subjects.SelectMany(it => state.Versions(it, withDeleted: true))
            .OrderBy(static it => it.Offset).ToList();
        var (wanted, found) = (LinesOf(model).ToList(), LinesOf(Read(state, versions)).ToList());
        if (found.Except(wanted).FirstOrDefault() is { } extra)
        {
            return $"has {extra}, and lacks [{string.Join("; ", wanted.Except(found))}]";
        }
        if (wanted.Except(found).FirstOrDefault() is { } missing)
        {
            return $"lacks {missing}";
        }
        if (!wanted.SequenceEqual(found))
        {
            return "has its versions in another order";
        }
        return versions.Zip(model.Schemas).Where(it => !IsIndexed(state, it.First, model, it.Second))
            .Select(static it => $"has a wrong index for {it.First}").FirstOrDefault();
    }

    private static bool IsIndexed(
        RegistryState state, StoredSchema stored, ModelRegistry model, ModelSchema schema)
    {
        return stored.Guid.ToString() == schema.Guid
            && Lists(state.ById[(stored.Context, stored.Id)], model.WithId(schema.Context, schema.Id))
            && Lists(state.ByGuid[stored.Guid], model.Schemas.Where(it => it.HasGuid(schema.Guid)))
            && Lists(
                state.Referrers[(stored.Subject, stored.Version)],
                model.Schemas.Where(it => it.RefersTo(schema)));

        static bool Lists(IEnumerable<StoredSchema> index, IEnumerable<ModelSchema> wanted) =>
            index.Select(static it => (it.Subject, it.Version, it.IsDeleted))
                .SequenceEqual(wanted.Select(static it => (it.Subject, it.Version, it.IsDeleted)));
    }

    private static IEnumerable<string> LinesOf(ModelRegistry model) =>
    [
        .. model.Schemas.Select(static it => $"the version {it}"),
        .. model.Configs.Select(static it => $"the config '{it.Key}' {string.Concat(it.Value)}"),
        .. model.Modes.Select(static it => $"the mode '{it.Key}' {it.Value}"),
        .. model.HighestIds.Select(static it => $"the highest id {it.Value} of the context '{it.Key}'"),
        .. model.Contexts.Select(static it => $"the context '{it}'"),
    ];

    private static ModelRegistry Read(RegistryState state, List<StoredSchema> versions)
    {
        var none = new ModelRegistry();
        return new()
        {
            Schemas = [.. versions.Select(Read)],
            Configs = none.Configs.AddRange(state.Configs.Select(static it => KeyValuePair.Create(
                it.Key,
                JsonElement.Parse(it.Value).EnumerateObject().Aggregate(
                    TextOrder.Empty<string>(),
                    static (all, one) => all.Add(one.Name, one.Value.GetRawText()))))),
            Modes = state.Modes,
            HighestIds = none.HighestIds.SetItems(
                state.Contexts.Select(static it => KeyValuePair.Create(it.Key, it.Value.HighestId))),
            Contexts = none.Contexts.Clear()
                .Union(state.Contexts.Where(static it => it.Value.IsListed).Select(static it => it.Key)),
        };
    }

    private static ModelSchema Read(StoredSchema stored)
    {
        var content = new ModelDefinition(
            stored.Content.Text,
            [.. stored.Content.References.Select(
                static it => new ModelReference(it.Name, it.Subject, it.Version))],
            stored.Content.Metadata is { } json ? ModelMetadata.Of(JsonNode.Parse(json)) : null);
        return new(stored.Subject, stored.Version, stored.Id, content)
        {
            IsDeleted = stored.IsDeleted,
            GivenGuid = stored.Guid.ToString(),
        };
    }
}
