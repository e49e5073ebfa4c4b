using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Client;
using Testbed.Wire;

namespace Testbed.Node.Registry;

/// <summary>
/// Finds the schema of an id or a guid. The parameter subject chooses the context: the first in which that
/// subject has the schema, or else the one that the parameter names.
/// </summary>
internal sealed class IdQueries(RestCall call)
{
    private readonly RegistryState _state = call.State;
    private readonly QualifiedSubject _subject =
        QualifiedSubject.Parse(call.State.Unaliased(call.Target.Qualified(call.Target["subject"] ?? "")));

    public JsonObject SchemaOfId(string id)
    {
        var schema = WithId(id);
        var highestId = _state.ContextAt(schema.Context).HighestId;
        return call.Describe(schema, PlaceOf(schema))
            .With("maxId", call.Target.Has("fetchMaxId") ? highestId : null);
    }

    /// <summary>The lowest id wins, so that a later schema with the same MD5 cannot take the guid.</summary>
    public JsonObject SchemaOfGuid(string guid)
    {
        var uses = UsesOf(guid);
        var context = (OfSubject(uses) ?? uses.FirstOrDefault(it => it.Context == _subject.Context))?.Context
            ?? uses.Select(static it => it.Context).Min(StringComparer.Ordinal);
        var first = uses.Where(it => it.Context == context).MinBy(static it => it.Id) ?? throw NotFound(guid);
        var schema = Visible(first, uses.Where(it => it.Content.HasTextOf(first.Content)
            && (it.Context == context || it.Content.References is [])));
        return call.Describe(schema, _subject.ToString() is "" ? [] : PlaceOf(schema));
    }

    public JsonArray IdsOfGuid(string guid) => UsesOf(guid).Reverse()
        .Where(it => call.Access.MaySee(it.Subject))
        .DistinctBy(static it => it.Context).OrderBy(static it => it.Context, StringComparer.Ordinal)
        .ToJson(static it =>
            new JsonObject { ["context"] = QualifiedSubject.ContextNameOf(it.Context), ["id"] = it.Id });

    public StoredSchema WithId(string given)
    {
        var id = int.TryParse(given, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw NotFound(given);
        var schema = OfSubject(it => it.Id == id)
            ?? _state.ById[(_subject.Context, id)].Max
            ?? throw NotFound(given);
        call.IsFallback = _subject is ("", not "") && schema.Subject != schema.Context + _subject.Name;
        if (call.IsFallback && MayMeanOther(schema))
        {
            throw NotFound(given);
        }
        return Visible(schema, _state.ById[(schema.Context, id)]);
    }

    /// <summary>
    /// A renamed topic has records whose subject is unknown. They get the default context's schema, unless
    /// their id may be that of another context.
    /// </summary>
    private bool MayMeanOther(StoredSchema schema) =>
        _state.OwnerOf(_subject.Name, withDeleted: true) != _subject.Name
        || (!_state.Versions(_subject.Name, withDeleted: true).Any() && _state.Contexts.Keys.Any(context =>
            _state.ById[(context, schema.Id)].Max is { } other && !other.Content.HasTextOf(schema.Content)));

    private static JsonObject PlaceOf(StoredSchema schema) =>
        new() { ["subject"] = schema.Subject, ["version"] = schema.Version };

    private static RestException NotFound(string name) =>
        new(RestError.SchemaNotFound, $"Schema {ErrorText.Short(name)} not found.");

    private ImmutableSortedSet<StoredSchema> UsesOf(string guid) =>
        Guid.TryParse(guid, out var parsed) ? _state.ByGuid[parsed] : throw NotFound(guid);

    private StoredSchema? OfSubject(ImmutableSortedSet<StoredSchema> uses) => OfSubject(uses.Contains);

    private StoredSchema? OfSubject(Func<StoredSchema, bool> matches) => _subject.Name is "" ? null : _state
        .Namesakes(_subject.ToString())
        .Select(it => _state.Versions(it, withDeleted: true).LastOrDefault(matches))
        .FirstOrDefault(static it => it is not null);

    /// <summary>A response names a subject, so it must be one that the user may see.</summary>
    private StoredSchema Visible(StoredSchema preferred, IEnumerable<StoredSchema> equals)
    {
        var schema = equals.Prepend(preferred).FirstOrDefault(it => call.Access.MaySee(it.Subject));
        if (schema is null)
        {
            call.Access.Require(AclOperation.Describe, preferred.Subject, hidesName: true);
        }
        return schema ?? preferred;
    }
}
