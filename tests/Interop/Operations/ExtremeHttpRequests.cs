using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Text.Json;

namespace Testbed.Tests.Interop;

/// <summary>
/// Draws well-formed HTTP requests with extreme lengths, counts, numbers and separators. Most parts of a
/// request are ordinary, so that the extreme one gets past the first check.
/// </summary>
/// <param name="random">Decides everything.</param>
/// <param name="topicIds">The id of each topic that exists.</param>
internal sealed class ExtremeHttpRequests(Random random, SortedDictionary<string, string> topicIds)
{
    private const string Scan = "topic from? last? partition? cursor? key? value? header? since? until?";
    private const string Header = """{"key":""},""";
    private const int MiB = 1024 * 1024;

    /// <summary>The parameters of each route. A question mark makes one optional.</summary>
    public static SortedDictionary<string, string> Routes { get; } = new(StringComparer.Ordinal)
    {
        ["GET /"] = "",
        ["GET /health/live"] = "",
        ["GET /health/ready"] = "",
        ["GET /metrics"] = "",
        ["GET /run"] = "id",
        ["GET /api/about"] = "",
        ["GET /api/node"] = "",
        ["GET /api/cluster"] = "",
        ["GET /api/quorum"] = "",
        ["GET /api/disks"] = "",
        ["GET /api/settings"] = "topic? broker",
        ["GET /api/topics"] = "",
        ["GET /api/partitions"] = "topic",
        ["GET /api/messages"] = Scan,
        ["GET /api/exportable"] = Scan,
        ["GET /api/export"] = Scan,
        ["GET /api/groups"] = "",
        ["GET /api/group"] = "group",
        ["GET /api/reset"] = "group to value topic?",
        ["GET /api/user"] = "",
        ["GET /api/sign-out"] = "",
        ["GET /api/reassignments"] = "",
        ["GET /api/sizes"] = "",
        ["GET /api/lags"] = "topic?",
        ["GET /api/subjects"] = "filter? page? deleted?",
        ["GET /api/transactions"] = "",
        ["GET /api/acls"] = "",
        ["GET /api/users"] = "",
        ["GET /api/quotas"] = "",
        ["POST /api/acls"] = "",
        ["POST /api/delete-acl"] = "",
        ["POST /api/users"] = "",
        ["POST /api/quotas"] = "",
        ["POST /api/abort"] = "id transaction",
        ["GET /api/jobs"] = "topic",
        ["GET /api/refused"] = "job",
        ["POST /api/stop-job"] = "job",
        ["POST /api/encode"] = "subject message?",
        ["POST /api/partitions"] = "topic count",
        ["POST /api/delete-topic"] = "topic",
        ["POST /api/delete-records"] = "topic partition? below?",
        ["POST /api/delete-group"] = "group",
        ["POST /api/run"] = "",
        ["POST /api/settings"] = "topic? broker name confirmed?",
        ["POST /api/topics"] = "name partitions? replicas?",
        ["POST /api/messages"] = "topic partitions? job?",
        ["POST /api/copy"] = $"to job? {Scan}",
        ["POST /api/reset"] = "group",
    };

    public HttpRequestMessage Draw(string route)
    {
        var (method, path) = (route.Split(' ')[0], route.Split(' ')[1]);
        var topic = method == "POST" && path != "/api/copy" ? "sink" : Pick([.. topicIds.Keys]);
        var query = Routes[route].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(name => name.EndsWith('?') ? OneIn(4) : !OneIn(30))
            .Select(static name => name.TrimEnd('?'))
            .Select(name => $"{name}={Uri.EscapeDataString(OneIn(5) ? Text() : Value(path, name, topic))}")
            .Append(OneIn(10) ? Repeat(Pick("a=1&", "&", "=", "%FF", "topic=&"), Pick(1, 5_000)) : "");
        var file = path == "/" && OneIn(2) ? Uri.EscapeDataString(Pick("api.js", Text())) : "";
        var request = new HttpRequestMessage(
            new HttpMethod(OneIn(30) ? Pick("HEAD", "PUT", "OPTIONS") : method),
            $"{path}{file}?{string.Join('&', query)}");
        request.Headers.Add("X-Testbed-Console", "1");
        if (OneIn(8))
        {
            request.Headers.TryAddWithoutValidation(
                Pick("Host", "Authorization", "Accept", "Cookie"),
                Pick("xn--", "xn--a.b", "[::1]:99999999999", "Basic Og==", Repeat("a", Pick(300, 30_000))));
        }
        if (method == "POST")
        {
            var encoding = OneIn(12) ? Pick(Encoding.Unicode, Encoding.Latin1) : Encoding.UTF8;
            request.Content = new ByteArrayContent(encoding.GetBytes(Body(path)));
            (request.Headers.ExpectContinue, request.Headers.TransferEncodingChunked) = (true, OneIn(4));
        }
        return request;
    }

    private string Value(string path, string name, string topic) => (path, name) switch
    {
        ("/api/delete-topic" or "/api/partitions", "topic") when topic == "sink" => $"new-{random.Next(20)}",
        ("/api/partitions", "count") => Pick("0", "2", "3", "2147483647"),
        ("/api/delete-group", "group") => "others",
        (_, "topic") => topic,
        (_, "group") => "readers",
        (_, "broker") => Pick("1", "1", Number()),
        (_, "from") => Pick("newest", "oldest", "tail", Number()),
        (_, "cursor") => topicIds[topic] + string.Concat(Enumerable.Range(0, Pick(0, 1, 3, 900))
            .Select(index => $",{index}:{Pick(0, 1, long.MaxValue - 1)}:{Pick(0, 2, long.MaxValue)}")),
        ("/api/copy", "to") => "sink",
        ("/api/reset", "to") => Pick("earliest", "latest", "current", "offset", "shift", "time", "file"),
        ("/api/settings", "name") => Pick("max.compaction.lag.ms", "log.cleaner.backoff.ms", "plugin.url"),
        ("/api/topics", "name") => $"new-{random.Next(20)}",
        ("/api/messages", "partitions") => "keep",
        _ => Number(),
    };

    private string Body(string path) => path switch
    {
        "/api/messages" => Lines(Line() + Pick("\n", "\r\n", "\n\n")),
        "/api/reset" => $"[{Fill(Offset() + ",", Pick(1, 1, MiB, 9 * MiB))}{Offset()}]",
        "/api/topics" => Rarely(() => $$"""{"retention.ms":{{Json()}}}""", ""),
        "/api/acls" => $"[{Acl()}]",
        "/api/delete-acl" => Acl(),
        "/api/users" => $$"""
            {"user":{{Field("eve")}},"password":{{Field("p")}},
             "iterations":{{Rarely(Number, "4096")}}}
            """,
        "/api/quotas" => $$"""
            {"entity":{"user":"eve",{{Field("client-id")}}:{{Field("c")}}},
             "name":{{Field("request_percentage")}},"value":{{Number()}}}
            """,
        "/api/run" => $$"""
            {"version": 1, "seed": {{Rarely(Number, "1")}},
             "durationMs": {{Pick("100", "100", "-1", "1e99")}},
             "nodes": [{{Rarely(() => Fill("""{"id": 1},""", Pick(MiB, 9 * MiB)), "")}}{"id": 1}],
             "topics": [{"name": {{Rarely(Json, "\"t\"")}}, "partitions": {{Pick(1, 1, 0, int.MaxValue)}}}]}
            """,
        _ => Pick(Number(), Text(), ""),
    };

    /// <summary>Millions of lines are rare, because they take seconds.</summary>
    private string Lines(string line) => Repeat(
        line, Math.Clamp(Pick(1, MiB, 15 * MiB, 33 * MiB) / line.Length, 1, OneIn(12) ? 33 * MiB : 9_000));

    private string Line() => random.Next(6) switch
    {
        0 => $$"""{"value":"{{Repeat("v", Pick(1_000_000, 2 * MiB, 12 * MiB))}}"}""",
        1 => $$"""{"value":"","headers":[{{Repeat(Header, Pick(9, 180_000))}}{"key":{{Json()}}}]}""",
        2 => $$"""{"value":"v","partition":{{Rarely(Number, "0")}},"timestamp":{{Number()}}}""",
        3 => $$"""{"{{Pick("key", "keyBase64", "headers", "other")}}":{{Json()}},"value":{{Json()}}}""",
        _ => Pick("", "{}", """{"key":"a key of usual length","value":null}"""),
    };

    private string Offset() => Rarely(
        Json,
        $$"""{"topic":{{Rarely(Json, "\"sink\"")}},"partition":{{Rarely(Number, "0")}},"""
            + $$""" "offset":{{Number()}}}""");

    private string Acl() => Rarely(Json, $$"""
        {"resource":{{Field("Topic")}},"name":{{Field("t")}},"principal":"User:eve","operation":"Read"}
        """);

    private string Field(string usual) => Rarely(Json, $"\"{usual}\"");

    private string Json() => OneIn(2) ? JsonSerializer.Serialize(Text()) : Pick(
        "null", "{}", "\"\\ud800\"", Number(), Repeat("[", 999) + Repeat("]", 999),
        $"[{Repeat("0,", 900_000)}0]");

    private string Text() => Fill(
        Pick("a", "a", "a", ":", ",", "=", "/", "../", "%", " ", "\0", "\n", "\"", "*", "é", "\U0001F600"),
        Pick(1, 2, 249, 250, 1_001, 7_000, 32_767, 32_768, 70_000));

    private string Number() => Pick(
        "0", "1", "2", "-1", "-2", "32767", "32768", "2147483647", "2147483648", "-2147483648", "1e400",
        "9223372036854775807", "9223372036854775808", "-9223372036854775807", "-9223372036854775808");

    private string Rarely(Func<string> extreme, string usual) => OneIn(4) ? extreme() : usual;

    private bool OneIn(int count) => random.Next(count) == 0;

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private static string Fill(string part, int length) => Repeat(part, Math.Max(1, length / part.Length));

    private static string Repeat(string part, int count) =>
        new StringBuilder().Insert(0, part, count).ToString();
}
