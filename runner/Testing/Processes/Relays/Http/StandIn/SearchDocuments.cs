using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Net;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Holds the documents of Elasticsearch or OpenSearch, and applies writes to them.</summary>
internal sealed class SearchDocuments
{
    private const int IdLength = 20;

    private readonly Dictionary<(string Index, string Id), SearchDocument> _all = [];
    private long _writeCount;

    public IEnumerable<SearchDocument> All =>
        _all.Values.Where(static it => it.Source is not null).OrderBy(static it => it.SequenceNumber);

    public SearchDocument? Find(string index, string id) =>
        _all.GetValueOrDefault((index, id)) is { Source: not null } found ? found : null;

    public void DeleteIndex(string index) =>
        _all.Keys.Where(key => key.Index == index).ToList().ForEach(key => _all.Remove(key));

    /// <summary>Returns the result of the write, with its status as in a response to _bulk.</summary>
    public JsonObject Apply(SearchAction action)
    {
        var id = action.Id ?? SystemRandom.Hex(IdLength / 2);
        action = action with { Id = id };
        var old = _all.GetValueOrDefault((action.Index, id));
        if ((action.Verb == SearchAction.Delete ? [] : JsonBodies.ObjectOf(action.Body.Span)) is not { } body)
        {
            return action.Failure(400, "document_parsing_exception", "the document is no JSON object");
        }
        var isUpdate = action.Verb == SearchAction.Update;
        if (isUpdate && old?.Source is null && UpsertOf(body) is null)
        {
            return action.Failure(404, "document_missing_exception", $"[{id}]: document missing");
        }
        if (ConflictOf(action, old) is { } reason)
        {
            return action.Failure(409, "version_conflict_engine_exception", $"[{id}]: {reason}");
        }
        var source = action.Verb switch
        {
            SearchAction.Delete => null,
            SearchAction.Update when old?.Source is { } before => Merged(before, body["doc"]!.AsObject()),
            SearchAction.Update => UpsertOf(body),
            _ => body,
        };
        if (isUpdate && $"{body["detect_noop"]}" != "false" && JsonNode.DeepEquals(source, old?.Source))
        {
            return ResultOf(old!, ("noop", 200));
        }
        var version = action.OwnVersion ?? (old?.Version ?? 0) + 1;
        var written = _all[(action.Index, id)] = new(action.Index, id, source, version, _writeCount++);
        return ResultOf(written, OutcomeOf(action, old));
    }

    private static JsonObject ResultOf(SearchDocument document, (string Result, int Status) outcome)
    {
        var result = document.Describe();
        (result["result"], result["status"]) = outcome;
        result["_shards"] = SearchQueries.Shards;
        return result;
    }

    private static (string Result, int Status) OutcomeOf(SearchAction action, SearchDocument? old) =>
        (action.Verb, old?.Source) switch
        {
            (SearchAction.Delete, null) => ("not_found", 404),
            (SearchAction.Delete, _) => ("deleted", 200),
            (_, not null) => ("updated", 200),
            _ => ("created", 201),
        };

    private static string? ConflictOf(SearchAction action, SearchDocument? old)
    {
        var (required, term) = (action.NumberOf("if_seq_no"), action.NumberOf("if_primary_term"));
        if (required is not null && (old?.Source is null || required != old.SequenceNumber || term != 1))
        {
            return $"version conflict, no document has the required seqNo [{required}] and primary term";
        }
        if (old is null)
        {
            return null;
        }
        if (action.Verb == SearchAction.Create && old.Source is not null)
        {
            return "version conflict, document already exists";
        }
        var versionMin = old.Version + ($"{action.Options["version_type"]}" == "external_gte" ? 0 : 1);
        return action.OwnVersion < versionMin
            ? $"version conflict, current version [{old.Version}] is too high"
            : null;
    }

    private static JsonObject? UpsertOf(JsonObject update) =>
        update[$"{update["doc_as_upsert"]}" == "true" ? "doc" : "upsert"] as JsonObject;

    private static JsonObject Merged(JsonObject old, JsonObject changes)
    {
        var merged = old.DeepClone().AsObject();
        foreach (var (name, value) in changes)
        {
            merged[name] = (old[name], value) is (JsonObject inner, JsonObject more)
                ? Merged(inner, more)
                : value?.DeepClone();
        }
        return merged;
    }
}

/// <summary>A document. A deleted one has no source, and keeps its version.</summary>
internal sealed record SearchDocument(
    string Index, string Id, JsonObject? Source, long Version, long SequenceNumber)
{
    public JsonObject Describe() => new()
    {
        ["_index"] = Index,
        ["_type"] = "_doc",
        ["_id"] = Id,
        ["_version"] = Version,
        ["_seq_no"] = SequenceNumber,
        ["_primary_term"] = 1,
    };
}
