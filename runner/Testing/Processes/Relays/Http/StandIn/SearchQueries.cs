using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO.Enumeration;
using System.Linq;
using System.Text.Json.Nodes;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Answers _search and _count. Another query throws, even if no document exists.</summary>
internal static class SearchQueries
{
    private const int UsualSize = 10;

    private static readonly string[] KnownMembers =
        ["query", "size", "from", "track_total_hits", "version", "seq_no_primary_term", "timeout"];

    private static readonly string[] Clauses = ["filter", "must", "must_not"];

    public static JsonObject Shards => new() { ["total"] = 1, ["successful"] = 1, ["failed"] = 0 };

    public static JsonObject Count(SentHttp request, IEnumerable<SearchDocument> all) =>
        new() { ["count"] = MatchesOf(request, all).Count, ["_shards"] = Shards };

    public static JsonObject Search(SentHttp request, IEnumerable<SearchDocument> all)
    {
        var (matches, body) = (MatchesOf(request, all), JsonBodies.ObjectOf(request.Body.Span));
        var page = matches.Skip(NumberOf("from") ?? 0).Take(NumberOf("size") ?? UsualSize);
        var hits = new JsonArray([.. page.Select(HitOf)]);
        var total = new JsonObject { ["value"] = matches.Count, ["relation"] = "eq" };
        return new()
        {
            ["took"] = 1,
            ["timed_out"] = false,
            ["_shards"] = Shards,
            ["hits"] = new JsonObject { ["total"] = total, ["hits"] = hits },
        };

        int? NumberOf(string name)
        {
            var text = request.Parameter(name) ?? $"{body?[name]}";
            return int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
        }
    }

    public static JsonObject HitOf(SearchDocument document)
    {
        var hit = document.Describe();
        hit["_source"] = document.Source!.DeepClone();
        return hit;
    }

    private static List<SearchDocument> MatchesOf(SentHttp request, IEnumerable<SearchDocument> all)
    {
        var body = JsonBodies.ObjectOf(request.Body.Span) ?? [];
        string[] indexes = request.Names is [not "_all" and var names, _] ? names.Split(',') : ["*"];
        UnknownRequestException.ThrowIfAny("member", body.Select(static it => it.Key).Except(KnownMembers));
        return [.. all.Where(IsIn).Where(FilterOf(body["query"]))];

        bool IsIn(SearchDocument document) =>
            indexes.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, document.Index));
    }

    private static Func<SearchDocument, bool> FilterOf(JsonNode? query) =>
        (query as JsonObject)?.ToList() switch
        {
            null when query is null => static _ => true,
            [("match_all", _)] => static _ => true,
            [("ids", JsonObject ids)] => FilterOf("_id", ids["values"]),
            [("term", JsonObject { Count: 1 } term)] =>
                FilterOf(term.GetAt(0).Key, term[0] is JsonObject full ? ValueOf(full) : term[0]),
            [("terms", JsonObject { Count: 1 } terms)] when terms[0] is JsonArray values =>
                FilterOf(terms.GetAt(0).Key, values),
            [("bool", JsonObject clauses)] => FilterOfAll(clauses),
            var other => throw new UnknownRequestException($"the query {other?.FirstOrDefault().Key}"),
        };

    private static Func<SearchDocument, bool> FilterOf(string field, JsonNode? values) =>
        document => ValuesOf(values).Intersect(FieldOf(document, field).SelectMany(ValuesOf)).Any();

    private static Func<SearchDocument, bool> FilterOfAll(JsonObject clauses)
    {
        UnknownRequestException.ThrowIfAny("clause", clauses.Select(static it => it.Key).Except(Clauses));
        var filters = clauses
            .SelectMany(
                static clause => ItemsOf(clause.Value),
                static (clause, query) => (Fits: FilterOf(query), IsWanted: clause.Key != "must_not"))
            .ToList();
        return document => filters.TrueForAll(it => it.Fits(document) == it.IsWanted);
    }

    private static JsonNode? ValueOf(JsonObject term)
    {
        UnknownRequestException.ThrowIfAny(
            "option", term.Select(static it => it.Key).Except(["value", "boost"]));
        return term["value"];
    }

    /// <summary>A path leads through arrays of objects too.</summary>
    private static IEnumerable<JsonNode?> FieldOf(SearchDocument document, string path) => path == "_id"
        ? [document.Id]
        : path.Replace(".keyword", "", StringComparison.Ordinal).Split('.').Aggregate(
            ItemsOf(document.Source),
            static (nodes, name) => nodes.SelectMany(node => ItemsOf(JsonBodies.MemberOf(node, name))));

    private static IEnumerable<string> ValuesOf(JsonNode? node) => ItemsOf(node).Select(static it => $"{it}");

    private static IEnumerable<JsonNode?> ItemsOf(JsonNode? node) => node switch
    {
        null => [],
        JsonArray items => items.AsEnumerable(),
        _ => [node],
    };
}
