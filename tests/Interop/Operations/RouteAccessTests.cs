using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Server.Web;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Tries each HTTP route without a login, as a user without permissions, and as a user with all permissions
/// at an address that ACLs deny. The same request must then pass from another address.
/// </summary>
public sealed class RouteAccessTests
{
    private const string DeniedAddress = "127.0.0.2";
    private const string Acl = """{"resource":"Topic","name":"x","principal":"User:eve","operation":"All"}""";
    private const string Offsets = """[{"topic":"secure","partition":0,"offset":0}]""";
    private const string Schema = """{"schema":"\"string\""}""";

    /// <summary>Each name in the cluster has the word "secure". Deletions come last.</summary>
    private static readonly (string Request, Rule Rule, string Body)[] Table =
    [
        ("GET /", Rule.Open, ""),
        ("GET /health/live", Rule.Open, ""),
        ("GET /health/ready", Rule.Open, ""),
        ("GET /api/about", Rule.Open, ""),
        ("GET /api/sign-out", Rule.Open, ""),
        ("GET /api/user", Rule.Filtered, ""),
        ("GET /metrics", Rule.Refused, ""),
        ("GET /api/node", Rule.Refused, ""),
        ("POST /api/run", Rule.Refused, "{}"),
        ("GET /run?id=1", Rule.Refused, ""),
        ("GET /api/cluster", Rule.Filtered, ""),
        ("GET /api/quorum", Rule.Refused, ""),
        ("GET /api/disks", Rule.Filtered, ""),
        ("GET /api/reassignments", Rule.Refused, ""),
        ("GET /api/settings?broker=1", Rule.Refused, ""),
        ("POST /api/settings?topic=secure&name=segment.ms", Rule.Refused, "999999"),
        ("GET /api/topics", Rule.Filtered, ""),
        ("POST /api/topics?name=secure-new", Rule.Refused, ""),
        ("GET /api/partitions?topic=secure", Rule.Refused, ""),
        ("POST /api/partitions?topic=secure&count=2", Rule.Refused, ""),
        ("GET /api/sizes", Rule.Filtered, ""),
        ("GET /api/messages?topic=secure", Rule.Refused, ""),
        ("GET /api/exportable?topic=secure", Rule.Refused, ""),
        ("GET /api/export?topic=secure", Rule.Refused, ""),
        ("POST /api/messages?topic=secure", Rule.Refused, """{"value":"v"}"""),
        ("POST /api/copy?topic=secure&to=secure-new", Rule.Refused, ""),
        ("GET /api/jobs?topic=secure", Rule.Filtered, ""),
        ("GET /api/refused?job=1", Rule.Filtered, ""),
        ("POST /api/stop-job?job=1", Rule.Filtered, ""),
        ("POST /api/encode?subject=secure-value", Rule.Refused, "\"text\""),
        ("GET /api/subjects", Rule.Filtered, ""),
        ("GET /api/groups", Rule.Filtered, ""),
        ("GET /api/group?group=secure", Rule.Refused, ""),
        ("GET /api/reset?group=secure&to=latest", Rule.Refused, ""),
        ("POST /api/reset?group=secure", Rule.Refused, Offsets),
        ("GET /api/lags", Rule.Filtered, ""),
        ("GET /api/transactions", Rule.Filtered, ""),
        ("POST /api/abort?id=secure&transaction=1", Rule.Refused, ""),
        ("GET /api/acls", Rule.Refused, ""),
        ("POST /api/acls", Rule.Refused, $"[{Acl}]"),
        ("POST /api/delete-acl", Rule.Refused, Acl),
        ("GET /api/users", Rule.Refused, ""),
        ("POST /api/users", Rule.Refused, """{"user":"eve","password":"hers","iterations":4096}"""),
        ("GET /api/quotas", Rule.Refused, ""),
        ("POST /api/quotas",
            Rule.Refused, """{"entity":{"user":"eve"},"name":"producer_byte_rate","value":1}"""),
        ("GET /subjects", Rule.Filtered, ""),
        ("GET /schemas", Rule.Filtered, ""),
        ("GET /schemas/ids/1", Rule.Refused, ""),
        ("GET /subjects/secure-value/versions/1", Rule.Refused, ""),
        ("POST /subjects/secure-value/versions", Rule.Refused, Schema),
        ("POST /api/delete-group?group=secure", Rule.Refused, ""),
        ("POST /api/delete-records?topic=secure", Rule.Refused, ""),
        ("POST /api/delete-topic?topic=secure", Rule.Refused, ""),
    ];

    private enum Rule
    {
        /// <summary>Needs no login, and says nothing about the cluster's data.</summary>
        Open,

        /// <summary>Needs a login, and leaves out what the user may not see.</summary>
        Filtered,

        /// <summary>Needs a permission.</summary>
        Refused,
    }

    [Fact]
    public void Each_route_has_a_rule() =>
        Assert.Empty(WebRequests.Routes.Except(Table.Select(static it => it.Request.Split('?')[0])));

    [Fact]
    public async Task No_route_serves_a_denied_user_or_a_denied_address()
    {
        await using var nodes = await SecureNodes.Start(1, "http.listener=https://0.0.0.0:0");
        using var allowed = From(nodes, "127.0.0.1");
        using var denied = From(nodes, DeniedAddress);
        string[] everything =
            ["--operation=All", "--cluster", "--topic=*", "--group=*", "--transactional-id=*"];
        await nodes.Administer(["acls", "--add", "--allow-principal=User:alice", .. everything]);
        await nodes.Administer(
            ["acls", "--add", "--deny-principal=User:alice", $"--deny-host={DeniedAddress}", .. everything]);
        await allowed.Post("/api/messages?topic=secure&job=1", """{"value":"secure"}""", As("admin"));
        await allowed.Post("/api/reset?group=secure", Offsets, As("admin"));
        Assert.Equal(
            200, (await Send(allowed, "POST /subjects/secure-value/versions", Schema, "admin")).Status);

        List<string> wrong = [];
        foreach (var (request, rule, body) in Table)
        {
            foreach (var (http, user) in new[] { (allowed, null), (allowed, "bob"), (denied, "alice") })
            {
                var (status, text) = await Send(http, request, body, user);
                var hasData = text.Contains("secure") || text.Contains(nodes.PathOf("data"));
                var isRight = rule == Rule.Open ? !hasData
                    : user is null ? status == 401
                    : status == 403 || (rule == Rule.Filtered && !hasData);
                wrong.AddRange(isRight ? [] : [$"{request} as {user}: {status} {text}"]);
            }
            if (rule != Rule.Open && await Send(allowed, request, body, "alice") is (401 or 403, var refusal))
            {
                wrong.Add($"{request} at the allowed address: {refusal}");
            }
        }
        Assert.True(wrong is [], string.Join('\n', wrong));
    }

    private static string As(string user) => NodeHttp.Basic(user, Login.PasswordOf(user));

    private static Task<(
        int Status, string Text)> Send(NodeHttp http, string request, string body, string? user) =>
        http.Send(
            request.Split(' ')[1],
            request.StartsWith("POST", StringComparison.Ordinal) ? body : null,
            ["X-Testbed-Console: 1", .. user is null ? Array.Empty<string>() : [As(user)]]);

    private static NodeHttp From(SecureNodes nodes, string address)
    {
        var handler = ConsoleAccessTests.HandlerFor(nodes.Authority, ownPem: null);
        handler.ConnectCallback = async (context, cancel) =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse(address), 0));
            await socket.ConnectAsync(context.DnsEndPoint, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        };
        return new(nodes.Nodes[0].HttpUrl.Replace("0.0.0.0", nodes.Hosts[0]), handler);
    }
}
