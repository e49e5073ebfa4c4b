using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>SCRAM users, OAuth tokens and delegation tokens, and the sessions that they open.</summary>
[Collection(nameof(SecureTests))]
public sealed class CredentialTests(SecureFixture fixture)
{
    private const string Scram = "SCRAM-SHA-256";

    private readonly SecureNodes _node = fixture.Node;
    private readonly SecureNodes _cluster = fixture.Cluster;

    [Fact]
    public async Task User_of_testbed_configs_logs_in_at_a_cluster()
    {
        await _cluster.Administer(
            "configs", "--alter", "--entity-type", "users", "--entity-name", "carol",
            "--add-config", $"{Scram}=[iterations=8192,password={Login.PasswordOf("carol")}]");
        await Reaches(_cluster.At("SASL_SSL", Scram) with { User = "carol" }, "Topic authorization failed");
    }

    [LongFact]
    public async Task ACLs_are_changed_through_any_controller_by_users_with_permission()
    {
        var admin = _cluster.At("CONTROLLER", "PLAIN") with { User = "admin" };
        var controllers = admin.Bootstrap.Split(',');
        string[] add = ["--add", "--allow-principal", "User:erin", "--topic", "of-erin"];

        Assert.Contains("needs the permission Alter", (await Acls("bob", controllers[0], add)).Errors);
        foreach (var controller in controllers)
        {
            (await Acls("admin", controller, add)).Succeeded();
            var removed = await Acls("admin", controller, "--remove", "--topic", "of-erin", "--force");
            Assert.Contains("principal=User:erin", removed.Succeeded().Text);
        }
        var broker = _cluster.At("SASL_SSL").Bootstrap;
        Assert.Contains("use --bootstrap-server", (await Acls("admin", broker, "--list")).Errors);

        Task<ClientRun> Acls(string user, string address, params string[] flags) =>
            ClientProgram.Run(TestbedProgram.Run(
            [
                "acls", .. flags, "--bootstrap-controller", address,
                "--command-config", _cluster.FileOf(admin with { User = user }),
            ]));
    }

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task User_of_Kafkas_configs_tool_logs_in_until_it_is_deleted()
    {
        var (admin, dave) = (_cluster.At("SASL_SSL", Scram) with { User = "admin" }, "d=a,ve");
        var login = admin with { User = dave, Password = Login.PasswordOf("dave") };
        var credential = $"{Scram}=[password={login.Password}]";
        await Tool("configs", admin, "--alter", "--user", dave, "--add-config", credential);
        await Reaches(login, "Topic authorization failed");
        await Tool("configs", admin, "--alter", "--user", dave, "--delete-config", Scram);
        await Reaches(login, "SASL authentication error");
    }

    [Fact]
    public async Task Token_needs_the_providers_signature_and_issuer_and_audience()
    {
        using var otherKey = RSA.Create(2048);
        var provider = _node.Provider;
        string[] tokens =
        [
            provider.Token("alice"),
            provider.Token("alice", key: otherKey),
            provider.Token("alice", audience: "other"),
            provider.Token("alice", issuer: "https://other.example"),
            provider.Token(""),
            provider.Token(MockOAuthProvider.JustLate),
            provider.UnsignedToken("alice"),
            "a.b.c",
            "",
        ];
        var accepted = await Task.WhenAll(tokens.Select(async token =>
        {
            using var client = await RawClient.Connect(_node, "SASL_PLAINTEXT");
            return await client.LogIn(Login.Bearer, Login.BearerMessage(token));
        }));
        Assert.Equal(tokens.Select(static (_, index) => index == 0), accepted);
    }

    [Fact]
    public async Task Librdkafka_reauthenticates_and_a_client_that_does_not_is_closed()
    {
        using var silent = await RawClient.ConnectTls(_node, "RENEWING");
        Assert.True(await silent.LogIn("PLAIN", $"\0alice\0{Login.PasswordOf("alice")}"));
        var renewed = new TaskCompletionSource();
        var settings = new ProducerConfig(_node.At("RENEWING", Scram).Librdkafka) { Debug = "broker" };
        using var producer = new ProducerBuilder<Null, string>(settings)
            .SetLogHandler((_, line) =>
            {
                if (line.Message.Contains("UP -> REAUTH"))
                {
                    renewed.TrySetResult();
                }
            })
            .Build();
        await producer.ProduceAsync(SecureNodes.Topic, new() { Value = "before" });
        await renewed.Task.WaitAsync(TimeSpan.FromSeconds(30));
        await Task.Delay(SecureNodes.SessionMs / 4);
        await producer.ProduceAsync(SecureNodes.Topic, new() { Value = "after" });

        await silent.Send(RawClient.ApiVersions);
        await Assert.ThrowsAnyAsync<IOException>(silent.Receive);
    }

    [FactWith(Need.Long)]
    public async Task Cluster_with_SCRAM_among_its_nodes_serves_after_a_full_restart()
    {
        await Task.WhenAll(_cluster.Nodes.Select(static node => node.Stop()));
        await Task.WhenAll(_cluster.Nodes.Select(static node => node.Restart()));
        await Reaches(_cluster.At("SASL_SSL", Scram), "ok");
        Assert.DoesNotContain("cannot log in", _cluster.Log);
    }

    [FactWith(Need.Long)]
    public async Task Node_loads_the_providers_new_key_after_the_first_token_with_it()
    {
        await using var node = await SecureNodes.Start(1);
        node.Provider.ReplaceKey();
        await Reaches(node.At("SASL_SSL", Login.Bearer), "ok");
    }

    [FactWith(Need.Long)]
    public async Task Nodes_log_in_at_each_other_with_PLAIN_and_OAUTHBEARER_and_certificates()
    {
        await using var cluster = await SecureNodes.Start(
            3,
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "sasl.mechanism.controller.protocol=OAUTHBEARER",
            "listener.name.internal.ssl.client.auth=required",
            "listener.name.controller.ssl.client.auth=required");
        await Task.Delay(3 * SecureNodes.SessionMs);
        await Reaches(cluster.At("SASL_SSL", Scram), "ok");
        Assert.DoesNotContain("cannot log in", cluster.Log);
        // On a busy machine, a short session may expire while a request is on its way.
        Assert.True(cluster.Log.AsSpan().Count("has turned away") <= 2, cluster.Log);
    }

    [Fact]
    public async Task The_command_creates_lists_renews_and_expires_a_token()
    {
        var created = (await Run("alice", "--create", "--renewer-principal", "User:bob")).Succeeded();
        var row = created.Lines[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["User:alice", "User:alice", "[User:bob]"], row[2..5]);
        (await Run("bob", "--renew", "--hmac", row[1])).Succeeded();
        var listed = (await Run("bob", "--describe", "--json")).Text;
        Assert.Contains(row[0], listed);
        Assert.DoesNotContain("==", listed);    // the end of each HMAC
        (await Run("alice", "--expire", "--hmac", row[1])).Succeeded();
        Assert.Contains("lists the valid tokens", (await Run("bob", "--renew", "--hmac", row[1])).Errors);

        Task<ClientRun> Run(string user, params string[] flags) => ClientProgram.Run(_cluster.Testbed(
            _cluster.At("SASL_SSL", Scram) with { User = user }, ["delegation-tokens", .. flags]));
    }

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Delegation_token_logs_in_as_its_owner_until_it_is_expired()
    {
        const string Tokens = "delegation-tokens";
        var alice = _cluster.At("SASL_SSL", Scram);
        var created = await Tool(Tokens, alice, "--create", "--max-life-time-period", "-1");
        var row = created.Lines.Last(static line => line.Contains("User:alice"))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var (id, hmac) = (row[0], row[1]);
        string[] describe = ["--describe", "--owner-principal", "User:alice"];
        Assert.Contains(id, (await Tool(Tokens, alice, describe)).Text);
        Assert.DoesNotContain(id, (await Tool(Tokens, alice with { User = "bob" }, describe)).Text);
        await Tool(Tokens, alice, "--renew", "--hmac", hmac, "--renew-time-period", "-1");

        var jaas = Login.Jaas(Scram, $"username=\"{id}\" password=\"{hmac}\" tokenauth=\"true\"");
        string[] list = ["--command-config", _cluster.FileOf(alice, $"sasl.jaas.config={jaas}"), "--list"];
        var ours = TestbedProgram.Run(["topics", "--bootstrap-server", alice.Bootstrap, .. list]);
        foreach (var command in new[] { ours, Clients.JavaCommand("topics", alice.Bootstrap, list) })
        {
            Assert.Contains(SecureNodes.Topic, (await ClientProgram.Run(command)).Succeeded().Lines);
        }
        await Tool(Tokens, alice, "--expire", "--hmac", hmac, "--expiry-time-period", "-1");
        Assert.Contains("Authentication failed", (await ClientProgram.Run(ours)).Errors);
        Assert.DoesNotContain(hmac, _cluster.Log);
    }

    /// <summary>Repeats the login, because the brokers learn of a change one after the other.</summary>
    private static async Task Reaches(Login login, string outcome)
    {
        await Deadline.Until(() => ConfluentLogin.Try(login), IsReached);

        bool IsReached(string text) => outcome == "ok" ? text == outcome : text.Contains(outcome);
    }

    private async Task<ClientRun> Tool(string tool, Login login, params string[] arguments) =>
        (await ClientProgram.Run(Clients.JavaCommand(
            tool, login.Bootstrap, ["--command-config", _cluster.FileOf(login), .. arguments]))).Succeeded();
}
