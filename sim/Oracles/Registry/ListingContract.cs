using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>States the lists of the registry. Each omits the subjects that the user may not see.</summary>
internal sealed class ListingContract(ModelCall call)
{
    private readonly ModelRegistry _state = call.State;

    public static string NameOfContext(string prefix) => prefix is "" ? "." : prefix.Trim(':');

    public JsonArray Contexts() => call.Page(
        _state.Contexts.Select(NameOfContext)
            .Where(it => it.StartsWith(call["contextPrefix"] ?? "", StringComparison.Ordinal)),
        static it => it);

    public JsonArray Subjects() => call.Page(
        Matching(call["subjectPrefix"] ?? call.Context ?? ":*:")
            .Where(it => Shows(_state.Versions(it) is [])),
        static it => it);

    public JsonArray Schemas() => call.Page(
        Matching(call["subjectPrefix"] ?? "").SelectMany(it => Shown(_state.Versions(it, withDeleted: true))
            .TakeLast(call.Has("latestOnly") ? 1 : int.MaxValue)),
        call.Describe);

    public JsonArray Versions(string name)
    {
        if (call.Has("deletedAsNegative") && !call.Has("deletedOnly"))
        {
            var all = call.Versions(call.Subject(name), withDeleted: true);
            return call.Page(all, static it => it.IsDeleted ? -it.Version : it.Version);
        }
        return call.Page(Shown(call.Versions(call.Subject(name), call.WithDeleted)), static it => it.Version);
    }

    public JsonObject WithMetadata(string name)
    {
        var wanted = call.All("key").Zip(call.All("value")).ToList();
        var found = call.Versions(call.Subject(name), call.WithDeleted).FindLast(it =>
            it.Content.Metadata is { } metadata
            && wanted.TrueForAll(one => metadata[one.First] == one.Second));
        return call.Describe(found ?? throw new ModelRefusal(RestError.SchemaNotFound));
    }

    public JsonArray Referrers(string name, string version)
    {
        var target = call.Version(call.Subject(name), version, ModelCall.NumberOf(version) is not null);
        var referrers = Shown(_state.Schemas.Where(it => it.RefersTo(target)));
        return call.Page(referrers.Select(static it => it.Id).Distinct().Order(), static it => it);
    }

    public JsonArray SubjectsOf(string id) =>
        call.Page(UsesOf(id).Select(static it => it.Subject).Distinct(), static it => it);

    public JsonArray VersionsOf(string id) => call.Page(
        UsesOf(id), static it => new JsonObject { ["subject"] = it.Subject, ["version"] = it.Version });

    private IEnumerable<ModelSchema> UsesOf(string id)
    {
        var schema = new IdContract(call).Find(id);
        return Shown(_state.WithId(schema.Context, schema.Id))
            .OrderBy(static it => it.Subject, StringComparer.Ordinal).ThenBy(static it => it.Version);
    }

    private IEnumerable<string> Matching(string given)
    {
        var prefix = call.Qualified(given);
        return
            from subject in _state.Subjects
            where given.StartsWith(":*:", StringComparison.Ordinal)
                || ModelRegistry.ContextOf(subject) == ModelRegistry.ContextOf(prefix)
            let name = ModelRegistry.NameOf(subject)
            where name.StartsWith(ModelRegistry.NameOf(prefix), StringComparison.Ordinal)
            where call.MaySee(subject)
            select subject;
    }

    private IEnumerable<ModelSchema> Shown(IEnumerable<ModelSchema> versions) =>
        versions.Where(it => Shows(it.IsDeleted) && call.MaySee(it.Subject));

    private bool Shows(bool isDeleted) => isDeleted ? call.WithDeleted : !call.Has("deletedOnly");
}
