using System;
using System.Linq;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Recognizes the requests of Elasticsearch and OpenSearch, and checks their form.</summary>
internal static class SearchRequests
{
    private static readonly string[] Clients =
        ["elasticsearch", "elastic-transport", "elastic-java", "elastic/", "opensearch"];

    /// <summary>These names in a path mark a request whose client does not name itself.</summary>
    private static readonly string[] Endpoints =
    [
        "_doc", "_create", "_update", "_source", "_bulk", "_mget", "_search", "_count", "_msearch", "_pit",
        "_update_by_query", "_delete_by_query", "_reindex", "_refresh", "_mapping", "_settings", "_alias",
        "_aliases", "_template", "_index_template", "_component_template", "_data_stream", "_rollover",
        "_ingest", "_ilm", "_scripts", "_cluster", "_cat", "_nodes", "_sql", "_field_caps", "_analyze",
        "_explain",
    ];

    /// <summary>The stand-in applies these, or they change no document and no hit on one node.</summary>
    private static readonly string[] Parameters =
    [
        "op_type", "version", "version_type", "if_seq_no", "if_primary_term", "size", "from", "refresh",
        "routing", "timeout", "master_timeout", "cluster_manager_timeout", "wait_for_active_shards",
        "retry_on_conflict", "preference", "realtime", "pretty", "filter_path", "typed_keys", "search_type",
        "track_total_hits", "seq_no_primary_term", "ignore_unavailable", "allow_no_indices",
        "expand_wildcards", "request_cache",
    ];

    private static readonly string[] ActionMembers = ["_index", "_id", "_type", .. Parameters];
    private static readonly string[] UpdateMembers = ["doc", "upsert", "doc_as_upsert", "detect_noop"];

    public static bool IsOne(SentHttp request, string agent) => !request.IsForS3
        && (request.Names.Any(Endpoints.Contains)
            || Clients.Any(name => agent.Contains(name, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Returns the error with which the server refuses the whole request, or null.</summary>
    /// <exception cref="UnknownRequestException">A parameter or a write is unknown.</exception>
    public static JsonObject? RefusalOf(SentHttp request)
    {
        UnknownRequestException.ThrowIfAny(
            "parameter", QueryHelpers.ParseQuery(request.Query).Keys.Except(Parameters));
        if (request.Names is [.., "_bulk"])
        {
            return request is { Batch: SearchBulk bulk, Body.Span: [.., (byte)'\n'] }
                ? bulk.Actions.Select(RefusalOf).FirstOrDefault(static it => it is not null)
                : Error("illegal_argument_exception", "each line must be valid, and end with a newline");
        }
        if (SearchAction.Of(request) is { } action)
        {
            return RefusalOf(action);
        }
        return request.Body.IsEmpty || request.Names is [.., "_msearch"] ? null : RefusalOf(request.Body);
    }

    public static JsonObject Error(string type, string reason) =>
        new() { ["error"] = new JsonObject { ["type"] = type, ["reason"] = reason }, ["status"] = 400 };

    /// <summary>A broken document fails only its own action, but a broken update fails the request.</summary>
    private static JsonObject? RefusalOf(SearchAction action)
    {
        const string Invalid = "action_request_validation_exception";
        UnknownRequestException.ThrowIfAny(
            "option", action.Options.Select(static it => it.Key).Except(ActionMembers));
        if (action.NumberOf("if_seq_no") is null != action.NumberOf("if_primary_term") is null)
        {
            return Error(Invalid, "if_seq_no and if_primary_term need each other");
        }
        if (action.Verb != SearchAction.Update)
        {
            return null;
        }
        if (JsonBodies.ObjectOf(action.Body.Span) is not { } update)
        {
            return RefusalOf(action.Body);
        }
        UnknownRequestException.ThrowIfAny(
            "member", update.Select(static it => it.Key).Except(UpdateMembers));
        return update["doc"] is JsonObject ? null : Error(Invalid, "script or doc is missing");
    }

    private static JsonObject? RefusalOf(ReadOnlyMemory<byte> body) => JsonBodies.ObjectOf(body.Span) is null
        ? Error("x_content_parse_exception", "the body is no JSON object")
        : null;
}
