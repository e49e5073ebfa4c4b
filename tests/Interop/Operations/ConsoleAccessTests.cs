using System.IO;
using System.Linq;
using System.Net.Http;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Tasks;
using Testbed.Node.Settings;
using Testbed.Server.Web;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Tests the logins and permissions at a node's HTTP address.</summary>
public sealed class ConsoleAccessTests
{
    private const string Own = "X-Testbed-Console: 1";
    private const string AnyAcl =
        """{"resource":"Topic","name":"*","principal":"User:alice","operation":"Any"}""";

    [Fact]
    public async Task Another_site_changes_and_reads_nothing_and_neither_does_a_read_only_console()
    {
        await using var broker =
            await BrokerProcess.Start("http.console=read-only", "http.allowed.hosts=a.test");
        using var http = new NodeHttp(broker.HttpUrl);

        foreach (var route in WebRequests.Routes.Where(static it => !it.StartsWith("GET ")))
        {
            Assert.Contains("X-Testbed-Console", (await http.Send(route["POST ".Length..], "")).Text);
            Assert.Contains("read-only", (await http.Send(route["POST ".Length..], "", Own)).Text);
        }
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
        var handler = HandlerFor(nodes.Authority, ownPem: null);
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
        Assert.Equal("""{"maySeeSizes":false,"topics":[]}""", await http.Get("/api/sizes", bob));
        Assert.Equal(400, (await http.Send("/api/delete-acl", AnyAcl, Own, admin)).Status);
        Assert.Equal(401, (await http.Send("/api/subjects", null, NodeHttp.Basic("signed-out", ""))).Status);
        await nodes.Administer("acls", "--add", "--allow-principal=User:bob", "--cluster", "--operation=All");
        await Deadline.Until(() => http.Get("/api/cluster", bob), static it => it.Contains("topics-unknown"));
        SecureFixture.AssertNoSecret(nodes.Log);

        static string As(string user) => NodeHttp.Basic(user, Login.PasswordOf(user));
    }

    [Fact]
    public async Task On_loopback_only_an_operator_gets_the_metrics_that_name_topics()
    {
        await using var nodes = await SecureNodes.Start(1, "http.listener=http://127.0.0.1:0");
        using var http = new NodeHttp(nodes.Nodes[0].HttpUrl);
        var admin = NodeHttp.Basic("admin", Login.PasswordOf("admin"));
        await http.Post("/api/messages?topic=secure", """{"value":"v"}""", admin);

        Assert.Contains("topic=\"secure\"", await http.Get("/metrics", admin));
        Assert.Contains("testbed_ready 1", await http.Get("/metrics"));
        Assert.DoesNotContain("secure", await http.Get("/metrics"));
    }

    [Theory]
    [InlineData("https", "", 200)]
    [InlineData("https", SecuritySettings.StandardAuthorizer, 403)]
    [InlineData("http", "", 403)]
    public async Task A_certificate_opens_the_console_only_if_it_is_checked_and_all_users_are_equal(
        string scheme, string authorizer, int expected)
    {
        var authority = new TestAuthority("Root");
        var node = authority.Issue("CN=node", ["127.0.0.1"]);
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("node.pem"), node);
        await File.WriteAllTextAsync(folder.PathOf("ca.pem"), authority.Pem);
        var revoked = authority.Issue("CN=carol");
        await File.WriteAllBytesAsync(folder.PathOf("revoked.crl"), authority.Revoke(revoked));
        await using var broker = await BrokerProcess.Start(
            $"ssl.crl.location={folder.PathOf("revoked.crl")}",
            "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT", "ssl.client.auth=required",
            $"ssl.keystore.location={folder.PathOf("node.pem")}", "ssl.keystore.type=PEM",
            $"ssl.truststore.location={folder.PathOf("ca.pem")}", "ssl.truststore.type=PEM",
            $"authorizer.class.name={authorizer}", "super.users=User:CN=node;User:ANONYMOUS",
            $"http.listener={scheme}://127.0.0.1:0");
        string[] invalid =
            [new TestAuthority("Root").Issue("CN=eve"), authority.Issue("CN=bob", isExpired: true), revoked];

        Assert.Equal(expected, await StatusFor(authority.Issue("CN=alice")));
        Assert.Equal(expected, await StatusFor(authority.Issue("CN=alice"), "/api/node"));
        Assert.Equal(scheme == "https" ? 200 : 403, await StatusFor(node, "/api/node"));
        Assert.Equal(expected, await StatusFor(authority.Issue("CN=alice"), "/mode/s?defaultToGlobal=true"));
        Assert.Equal(scheme == "https" ? 200 : 403, await StatusFor(node, "/mode/s?defaultToGlobal=true"));
        Assert.Equal((403, 200), (await StatusFor(null), await StatusFor(null, "/health/live")));
        foreach (var pem in scheme == "https" ? invalid : [])
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => StatusFor(pem));
        }

        async Task<int> StatusFor(string? pem, string path = "/api/topics")
        {
            using var http = new NodeHttp(broker.HttpUrl, HandlerFor(authority, pem));
            return (await http.Send(path, null)).Status;
        }
    }

    [Fact]
    public async Task Client_certificates_need_a_truststore()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("node.pem"), new TestAuthority("Root").Issue("CN=node"));

        var run = await ClientProgram.Run(TestbedProgram.Start(
        [
            "listeners=SSL://127.0.0.1:0", "ssl.client.auth=required", "ssl.keystore.type=PEM",
            $"ssl.keystore.location={folder.PathOf("node.pem")}", $"log.dirs={folder.PathOf("data")}",
        ]));

        Assert.Contains("needs ssl.truststore.location", run.Errors);
    }

    [LongFact]
    public async Task Dynamic_TLS_settings_apply_to_the_console_also_after_a_restart()
    {
        var (old, next) = (new TestAuthority("Old"), new TestAuthority("Next"));
        using var folder = new TemporaryFolder();
        await using var broker = await BrokerProcess.Start(
            "listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0", "http.listener=https://127.0.0.1:0",
            Store("keystore", old.Issue("CN=node", ["127.0.0.1"]), "a"), Store("truststore", old.Pem, "b"));
        var changes = $"{Store("keystore", next.Issue("CN=node", ["127.0.0.1"]), "c")},"
            + $"{Store("truststore", next.Pem, "d")},ssl.client.auth=required";
        (await ClientProgram.Run(TestbedProgram.Run(
            "configs", "--alter", "--broker=1", "--add-config", changes,
            "--bootstrap-server", broker.Bootstrap)))
            .Succeeded(broker);

        for (var life = 0; life < 2; life++)
        {
            await (life == 0 ? Task.CompletedTask : broker.Restart());
            using var known = new NodeHttp(broker.HttpUrl, HandlerFor(next, next.Issue("CN=alice")));
            using var unknown = new NodeHttp(broker.HttpUrl, HandlerFor(next, null));
            Assert.Equal("[]", await known.Get("/api/topics"));
            Assert.Equal(403, (await unknown.Send("/api/topics", null)).Status);
            await broker.Stop();
        }
        File.Delete(folder.PathOf("d"));
        Assert.Contains(
            "dynamic config asks for this", (await Record.ExceptionAsync(broker.Restart)).Message);

        string Store(string kind, string pem, string file)
        {
            File.WriteAllText(folder.PathOf(file), pem);
            return $"listener.name.ssl.ssl.{kind}.location={folder.PathOf(file)}";
        }
    }

    internal static SocketsHttpHandler HandlerFor(TestAuthority authority, string? ownPem)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { X509Certificate2.CreateFromPem(authority.Pem) },
        };
        handler.SslOptions.ClientCertificateContext = ownPem is null ? null
            : SslStreamCertificateContext.Create(
                X509Certificate2.CreateFromPem(ownPem, ownPem), null, offline: true);
        return handler;
    }
}
