using System.Net.Http;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Tests the logins and permissions at a node's HTTP address.</summary>
public sealed class ConsoleAccessTests
{
    [Fact]
    public async Task Another_site_changes_and_reads_nothing_and_neither_does_a_read_only_console()
    {
        await using var broker =
            await BrokerProcess.Start("http.console=read-only", "http.allowed.hosts=a.test");
        using var http = new NodeHttp(broker.HttpUrl);

        Assert.Contains("X-Testbed-Console", (await http.Send("/api/topics?name=t", "")).Text);
        Assert.Contains(
            "read-only", (await http.Send("/api/topics?name=t", "", "X-Testbed-Console: 1")).Text);
        Assert.Equal(403, (await http.Send("/api/topics", null, "Host: other.test")).Status);
        Assert.Equal(403, (await http.Send("/metrics", null, "Host: other.test")).Status);
        Assert.Equal(403, (await http.Send("/api/reset?group=g&to=latest", null)).Status);
        Assert.Contains("does not exist", (await http.Send("/api/group?group=g", null)).Text);
        Assert.Equal("[]", await http.Get("/api/topics", "Host: a.test"));
    }

    [Fact]
    public async Task Outside_loopback_users_log_in_as_at_the_broker_and_keep_their_permissions()
    {
        await using var nodes = await SecureNodes.Start(1, "http.listener=https://0.0.0.0:0");
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { X509Certificate2.CreateFromPem(nodes.Authority.Pem) },
        };
        using var http = new NodeHttp(nodes.Nodes[0].HttpUrl.Replace("0.0.0.0", nodes.Hosts[0]), handler);
        var (admin, alice, bob) = (As("admin"), As("alice"), As("bob"));

        Assert.Equal("ready\n", await http.Get("/health/ready"));
        foreach (var path in new[] { "/metrics", "/api/node", "/api/topics", "/api/export?topic=secure" })
        {
            Assert.Equal(401, (await http.Send(path, null)).Status);
        }
        Assert.Equal(401, (await http.Send("/metrics", null, NodeHttp.Basic("admin", Login.Secret))).Status);
        Assert.Equal(401, (await http.Send("/api/topics", null, NodeHttp.Basic("eve", Login.Secret))).Status);
        Assert.Equal(403, (await http.Send("/metrics", null, alice)).Status);
        Assert.Equal(403, (await http.Send("/api/run", "{}", alice, "X-Testbed-Console: 1")).Status);
        Assert.Contains("testbed_ready 1", await http.Get("/metrics", admin));
        await http.Post("/api/messages?topic=secure", """{"value":"for alice"}""", alice);
        var token = $"Authorization: Bearer {nodes.Provider.Token("alice")}";
        Assert.Contains("for alice", await http.Get("/api/export?topic=secure", token));
        Assert.Equal("[]", await http.Get("/api/topics", bob));
        Assert.Contains("on the cluster\",\"problems\":[]", await http.Get("/api/cluster", bob));
        Assert.Contains("AUTHORIZATION", (await http.Send("/api/export?topic=secure", null, bob)).Text);
        await nodes.Administer("acls", "--add", "--allow-principal=User:bob", "--cluster", "--operation=All");
        await NodeHttp.Until(() => http.Get("/api/cluster", bob), static it => it.Contains("topics-unknown"));
        SecureFixture.AssertNoSecret(nodes.Log);

        static string As(string user) => NodeHttp.Basic(user, Login.PasswordOf(user));
    }
}
