using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>States which version a request for an id or a guid gets.</summary>
internal sealed class IdContract(ModelCall call)
{
    private readonly ModelRegistry _state = call.State;
    private readonly string _subject = call.State.Unaliased(call.Qualified(call["subject"] ?? ""));

    private string Context => ModelRegistry.ContextOf(_subject);

    public JsonObject SchemaOfId(string id)
    {
        var schema = Find(id);
        return call.Content(schema)
            .With("maxId", call.Has("fetchMaxId") ? _state.HighestIds[schema.Context] : null);
    }

    public ModelSchema Find(string id)
    {
        var own = OfSubject(it => $"{it.Id}" == id);
        var schema = own
            ?? _state.Schemas.FindLast(it => $"{it.Id}" == id && it.Context == Context)
            ?? throw new ModelRefusal(RestError.SchemaNotFound);
        call.IsFallback = own is null && Context is "" && _subject is not "";
        ModelCall.Require(
            !call.IsFallback || _state.OwnerOf(_subject, withDeleted: true) == _subject,
            RestError.SchemaNotFound);
        ModelCall.Require(
            !call.IsFallback || _state.Schemas.Exists(it => it.Subject == _subject)
                || _state.Schemas.All(it => it.Id != schema.Id || it.Content.HasTextOf(schema.Content)),
            RestError.SchemaNotFound);
        return Visible([schema, .. _state.WithId(schema.Context, schema.Id)]);
    }

    public JsonObject SchemaOfGuid(string guid)
    {
        var uses = _state.Schemas.FindAll(it => it.HasGuid(guid));
        ModelCall.Require(uses is not [], RestError.SchemaNotFound);
        var context = (OfSubject(it => it.HasGuid(guid)) ?? uses.Find(it => it.Context == Context))?.Context
            ?? uses.Select(static it => it.Context).Min(StringComparer.Ordinal);
        var first = uses.Where(it => it.Context == context).MinBy(static it => it.Id)!;

        // The same references mean other schemas in another context.
        var json = call.Content(Visible([
            first,
            .. uses.Where(it => it.Content.HasTextOf(first.Content)
                && (it.Context == context || it.Content.References is [])),
        ]));
        if (_subject is "")
        {
            json.Remove("subject");
            json.Remove("version");
        }
        return json;
    }

    public JsonArray IdsOfGuid(string guid) => _state.Schemas
        .Where(it => it.HasGuid(guid) && call.MaySee(it.Subject))
        .GroupBy(static it => it.Context)
        .OrderBy(static it => it.Key, StringComparer.Ordinal)
        .ToJson(static it =>
            new JsonObject { ["context"] = ListingContract.NameOfContext(it.Key), ["id"] = it.Last().Id });

    private ModelSchema? OfSubject(Predicate<ModelSchema> matches) => _state.Namesakes(_subject)
        .Select(it => _state.Versions(it, withDeleted: true).FindLast(matches))
        .FirstOrDefault(static it => it is not null);

    private ModelSchema Visible(List<ModelSchema> equals) =>
        equals.Find(it => call.MaySee(it.Subject)) ?? throw new ModelRefusal(RestError.Forbidden);
}
