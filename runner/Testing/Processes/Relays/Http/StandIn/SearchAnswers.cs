using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Answers the requests of Elasticsearch and OpenSearch. Each index exists.</summary>
internal sealed class SearchAnswers
{
    private readonly SearchDocuments _documents = new();
    private readonly HashSet<string> _created = [];    // indexes

    private static JsonObject Acknowledged => new() { ["acknowledged"] = true };

    private static StandInAnswer Version => new(200, [.. """
        {"version":{"number":"8.17.0","build_flavor":"default"},"tagline":"You Know, for Search"}
        """u8]);

    /// <exception cref="UnknownRequestException">Only the real server knows the answer.</exception>
    public StandInAnswer? Answer(SentHttp request)
    {
        if (SearchRequests.RefusalOf(request) is { } refusal)
        {
            return Json(refusal, 400);
        }
        if (request.Batch is SearchBulk bulk)
        {
            return new(200, bulk.AnswerOf([.. bulk.Actions.Select(_documents.Apply)]));
        }
        if (SearchAction.Of(request) is { } action)
        {
            var result = _documents.Apply(action);
            var status = (int)result["status"]!;
            if (result["error"] is null)
            {
                result.Remove("status");
            }
            return Json(result, status);
        }
        return Read(request) ?? Administer(request);
    }

    private static StandInAnswer Json(JsonNode body, int status = 200) =>
        new(status, JsonBodies.BytesOf(body));

    private StandInAnswer? Read(SentHttp request) => (request.Method, request.Names) switch
    {
        ("GET" or "HEAD", [var index, "_doc", var id]) =>
            Json(Get(index, id), _documents.Find(index, id) is null ? 404 : 200),
        ("GET" or "HEAD", [var index, "_source", var id]) => _documents.Find(index, id) is { } found
            ? Json(found.Source!)
            : Json(Get(index, id), 404),
        ("GET" or "POST", ["_mget"] or [_, "_mget"]) => Json(GetSeveral(request)),
        ("GET" or "POST", ["_search"] or [_, "_search"]) =>
            Json(SearchQueries.Search(request, _documents.All)),
        ("GET" or "POST", ["_count"] or [_, "_count"]) =>
            Json(SearchQueries.Count(request, _documents.All)),
        _ => null,
    };

    /// <summary>Accepts mappings and templates without applying them. Null means a plain 200.</summary>
    private StandInAnswer? Administer(SentHttp request) => (request.Method, request.Names) switch
    {
        ("GET" or "HEAD", []) => Version,
        ("HEAD", [[not '_', ..]]) => null,
        ("PUT", [[not '_', ..] index]) => CreateIndex(index),
        ("DELETE", [[not '_', ..] index]) => DeleteIndex(index),
        ("GET" or "POST", [.., "_refresh"]) => Json(new JsonObject { ["_shards"] = SearchQueries.Shards }),
        ("PUT" or "POST", [_, "_mapping" or "_settings"]) => Json(Acknowledged),
        ("PUT" or "POST", ["_template" or "_index_template" or "_component_template", _]) =>
            Json(Acknowledged),
        _ => throw new UnknownRequestException(),
    };

    private StandInAnswer CreateIndex(string index)
    {
        var answer = Acknowledged;
        (answer["shards_acknowledged"], answer["index"]) = (true, index);
        return _created.Add(index)
            ? Json(answer)
            : Json(SearchRequests.Error("resource_already_exists_exception", $"[{index}] exists"), 400);
    }

    private StandInAnswer DeleteIndex(string index)
    {
        _created.Remove(index);
        _documents.DeleteIndex(index);
        return Json(Acknowledged);
    }

    private JsonObject Get(string index, string id)
    {
        var found = _documents.Find(index, id);
        var answer = found is null ? new() { ["_index"] = index, ["_id"] = id } : SearchQueries.HitOf(found);
        answer["found"] = found is not null;
        return answer;
    }

    private JsonObject GetSeveral(SentHttp request)
    {
        var body = JsonBodies.ObjectOf(request.Body.Span);
        var wanted = (body?["ids"] ?? body?["docs"]) as JsonArray ?? [];
        var members = wanted.OfType<JsonObject>().SelectMany(static it => it, static (_, it) => it.Key);
        UnknownRequestException.ThrowIfAny("member", members.Except(["_index", "_id", "routing"]));
        var documents =
            from one in wanted
            let index = JsonBodies.MemberOf(one, "_index") ?? request.Names[0]
            select Get($"{index}", $"{JsonBodies.MemberOf(one, "_id") ?? one}");
        return new() { ["docs"] = new JsonArray([.. documents]) };
    }
}
