using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Operations.Sessions;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Logins with a real KDC, and the messages for the usual mistakes.</summary>
[SupportedOSPlatform("linux")]
public sealed class KerberosTests : IAsyncLifetime
{
    private const string Alice = "alice";
    private const string SessionMs = "listener.name.c.connections.max.reauth.ms";
    private const string Cache = "sasl.jaas.config=Krb5LoginModule required useTicketCache=true;";

    private PrivateKdc Kdc { get; } = new();

    private string Bootstrap => $"{Kdc.Host}:19092";

    private string[] OneNode =>
    [
        $"listeners=SASL_PLAINTEXT://{Bootstrap}",
        $"listener.name.sasl_plaintext.gssapi.sasl.jaas.config={Kdc.Jaas(Kdc.Service)}",
    ];

    public Task InitializeAsync() => Kdc.Create(Alice, "bob/web");

    public async Task DisposeAsync() => await Kdc.DisposeAsync();

    [FactWith(Need.Kdc | Need.Kcat)]
    public async Task Keytabs_and_ticket_caches_log_in_under_their_local_names()
    {
        await using var broker = await BrokerProcess.StartAt(Kdc.Within,
        [
            .. OneNode, "sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2]/U,DEFAULT",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:BOB-WEB",
        ]);
        var create = Command(Kdc.Settings("bob/web"), "topics", "--create", "--topic", "orders");
        (await Kdc.Run(create)).Succeeded(broker);

        Assert.DoesNotContain("orders", (await Kdc.Kcat(Alice, Bootstrap, "-L")).Succeeded(broker).Text);
        Assert.Contains("orders", (await Kdc.Kcat("bob/web", Bootstrap, "-L")).Succeeded(broker).Text);
        await File.WriteAllTextAsync(Kdc.PathOf("empty"), "[libdefaults]\ndns_lookup_kdc = false\n");
        var withJavaFlag = Command(Kdc.Settings(Alice, Cache), "topics", "--list") with
        {
            Environment = new Dictionary<string, string>
            {
                ["KRB5_CONFIG"] = Kdc.PathOf("empty"),
                ["KAFKA_OPTS"] = $"-Djava.security.krb5.conf={Kdc.PathOf("krb5.conf")}",
            },
        };
        Assert.Contains("orders", (await Kdc.Run(withJavaFlag)).Succeeded(broker).Text);
        Assert.Equal("", await Errors(Cache.Replace(";", " useKeyTab=true keyTab=absent;")));
    }

    [FactWith(Need.Kdc)]
    public async Task A_node_names_the_principal_that_its_keytab_lacks()
    {
        var entry = OneNode[1].Replace(Kdc.Service, "kafka/_HOST");

        var run = await Kdc.Run(TestbedProgram.Start([OneNode[0], entry, $"log.dirs={Kdc.PathOf("data")}"]));

        Assert.Matches("the key of kafka/_HOST@.*klist -k", run.Errors);
    }

    [FactWith(Need.Kdc)]
    public async Task A_node_does_not_start_without_a_folder_for_its_replay_cache()
    {
        var start = TestbedProgram.Start([.. OneNode, $"log.dirs={Kdc.PathOf("data")}"]);

        var run = await Kdc.Run(With([$"KRB5RCACHEDIR={Kdc.PathOf("absent")}"], start));

        Assert.Contains("absent; set KRB5RCACHEDIR", run.Errors);
    }

    [FactWith(Need.Kdc)]
    public async Task A_replay_cache_that_the_config_turns_off_needs_no_folder()
    {
        await File.AppendAllTextAsync(Kdc.PathOf("krb5.conf"), "\n[libdefaults]\ndefault_rcache_name=none:");
        string[] absent = [$"KRB5RCACHEDIR={Kdc.PathOf("absent")}"];
        await using var broker = await BrokerProcess.StartAt(it => With(absent, it), OneNode);

        Assert.Equal("", await Errors());
    }

    [FactWith(Need.Kdc | Need.KafkaPython | Need.PythonGssapi)]
    public async Task Without_its_replay_cache_a_node_admits_clients_and_refuses_replays()
    {
        var folder = Directory.CreateDirectory(Kdc.PathOf("replays"));
        string[] variables = [$"KRB5RCACHEDIR={folder.FullName}"];
        await using var broker = await BrokerProcess.StartAt(it => With(variables, it), OneNode);
        folder.Delete();

        Assert.Equal("", await Errors());
        Assert.Equal(["read: ok", "replay: refused"], await LogInWithPython());
    }

    [FactWith(Need.Kdc | Need.KafkaPython | Need.PythonGssapi)]
    public async Task A_client_with_bare_frames_writes_and_reads()
    {
        await using var broker = await BrokerProcess.StartAt(Kdc.Within, OneNode);

        Assert.Equal(["read: ok", "replay: refused"], await LogInWithPython());
    }

    [FactWith(Need.Kdc)]
    public async Task The_realm_and_the_keytab_may_come_from_where_Java_looks()
    {
        var text = $"[libdefaults]\ndefault_keytab_name = FILE:{Kdc.PathOf(Kdc.Service)}\n"
            + "dns_lookup_kdc = false\ndns_uri_lookup = false\ndns_canonicalize_hostname = false\n";
        await File.WriteAllTextAsync(Kdc.PathOf("realmless"), text);
        string[] variables =
        [
            $"KRB5_CONFIG={Kdc.PathOf("realmless")}",
            $"KAFKA_OPTS=-Djava.security.krb5.realm={PrivateKdc.Realm} "
                + $"-Djava.security.krb5.kdc={Kdc.Host}:18887:{Kdc.Host}:18888",
        ];
        var entry = OneNode[1].Replace($"keyTab=\"{Kdc.PathOf(Kdc.Service)}\"", "");
        await using var broker = await BrokerProcess.StartAt(it => With(variables, it), OneNode[0], entry);

        var run = await Kdc.Run(With(variables, Command(Kdc.Settings(Alice), "health")));

        Assert.StartsWith("healthy", run.Succeeded(broker).Text);
    }

    [FactWith(Need.Kdc)]
    public async Task Each_mistake_is_named_and_a_new_key_needs_no_restart()
    {
        await File.WriteAllTextAsync(Kdc.PathOf("jaas"), $"KafkaServer {{ {Kdc.Jaas(Kdc.Service)} }};");
        var flag = $"KAFKA_OPTS=-Djava.security.auth.login.config={Kdc.PathOf("jaas")}";
        await using var broker = await BrokerProcess.StartAt(it => With([flag], it), OneNode[0]);
        using var console = new NodeHttp(broker.HttpUrl);
        Assert.Contains("HTTP has no Kerberos", (await console.Send("/api/cluster", null)).Text);
        Assert.Contains("get a ticket with kinit", await Errors(Cache));
        Assert.Contains("must be SERVICE/HOST", await Errors("sasl.kerberos.service.name=http"));

        // Another service's key in the node's keytab admits no client.
        await Kdc.Change("addprinc", "-randkey", $"http/{Kdc.Host}");
        await Kdc.Change("ktadd", "-k", Kdc.PathOf(Kdc.Service), $"http/{Kdc.Host}");
        Assert.Contains("has not accepted", await Errors("sasl.kerberos.service.name=http"));
        await Says(broker, "must be SERVICE/HOST");

        await Kdc.Change("cpw", "-randkey", Kdc.Service);
        Assert.Contains("has not accepted", await Errors());
        await Says(broker, "has an old key");
        await Kdc.NewKey(Kdc.Service);
        Assert.Equal("", await Errors());

        await Kdc.Change("cpw", "-randkey", Alice);
        Assert.Contains("has an old key", await Errors());
        await Kdc.Kill();
        Assert.Contains("check that the KDC runs", await Errors());
    }

    /// <summary>Each node logs in at the other every 2 s, with a ticket that lasts for hours.</summary>
    [FactWith(Need.Kdc)]
    public async Task Nodes_replace_a_ticket_whose_key_is_gone()
    {
        var principal = $"brief/{Kdc.Host}";
        await Kdc.Change("addprinc", "-randkey", principal);
        await Kdc.NewKey(principal);
        await using var first = ChildProcess.Start(Member(1));
        await using var second = ChildProcess.Start(Member(2));
        await Create("before");
        var loginsBefore = Logins(Kdc.Log);

        await Kdc.Change("ktadd", "-k", Kdc.PathOf("new"), principal);
        File.Move(Kdc.PathOf("new"), Kdc.PathOf(principal), overwrite: true);

        await Deadline.Until(() => Task.FromResult(Kdc.Log), log => Logins(log) > loginsBefore);
        await Create("after");
        Assert.Contains("has turned away", first.ErrorText + second.ErrorText);

        int Logins(string log) => log.Split($"{principal}@{PrivateKdc.Realm} for krbtgt").Length;
    }

    /// <summary>The scripts for maintenance wait while a problem of this kind lasts.</summary>
    [FactWith(Need.Long | Need.Kdc)]
    public async Task A_node_that_gets_no_new_ticket_reports_failing_logins()
    {
        var principal = $"brief/{Kdc.Host}";
        await Kdc.Change("addprinc", "-randkey", "-maxlife", "8 seconds", principal);
        await Kdc.NewKey(principal);
        await using var node = ChildProcess.Start(
            Member(1, $"controller.quorum.voters=1@{Kdc.Host}:19191", $"{SessionMs}=0"));
        Assert.True(await node.Prints(1, Deadline.Limit), node.ErrorText);

        await Kdc.Change("ktadd", "-k", Kdc.PathOf("other"), principal);

        var health = await Deadline.Until(
            () => Kdc.Run(TestbedProgram.Run(
                "health", "--json", "--bootstrap-server", $"{Kdc.Host}:19091",
                "--command-config", Kdc.Settings(Alice))),
            static it => it.Text.Contains("gets no new ticket"));
        Assert.Matches("login-failing[^}]*listener C gets no new ticket", health.Text);
    }

    [FactWith(Need.Long | Need.Kdc)]
    public async Task A_node_names_its_keytab_if_that_has_vanished()
    {
        await using var broker = await BrokerProcess.StartAt(Kdc.Within, OneNode);
        var keytab = Kdc.PathOf($"kafka/{Kdc.Host}");
        File.Delete(keytab);

        Assert.Contains("has not accepted", await Errors());
        await Says(broker, keytab);
        await Says(broker, "listener SASL_PLAINTEXT refuses all Kerberos logins");
    }

    [FactWith(Need.Kdc)]
    public async Task A_node_refuses_messages_that_are_no_tickets_and_goes_on()
    {
        await using var broker = await BrokerProcess.StartAt(Kdc.Within, OneNode);
        foreach (var token in new byte[][] { [], [.. "\0a\0b"u8], [0x60, 0x7F, 6], new byte[70_000] })
        {
            var sasl = SaslCredentials.Kerberos((shard, _) =>
            {
                var ticket = new EngineOp<KerberosResult>(shard);
                ticket.Complete(new KerberosResult(new KerberosContext(), token));
                return ticket;
            });
            await using var session =
                new ClientSession(new(broker.Host, broker.Port), new() { Sasl = sasl }, 1 << 20);

            Assert.Contains("has not accepted", await session.Run(
                static async it => await it.FindBrokers(it.Shard.Now.PlusMs(60_000)) ? "" : it.LoginProblem,
                default));
        }
        Assert.Equal("", await Errors());
    }

    [FactWith(Need.Long | Need.Kdc | Need.FakeTime)]
    public async Task A_node_names_clock_skew()
    {
        string[] ahead =
            [$"LD_PRELOAD={Clients.FakeTimeLibrary}", "FAKETIME=+10m", "FAKETIME_DONT_FAKE_MONOTONIC=1"];
        await using var broker = await BrokerProcess.StartAt(it => With(ahead, it), OneNode);

        Assert.Contains("has not accepted", await Errors());
        await Says(broker, "remove the clock skew");
    }

    [FactWith(Need.Long | Need.Kdc)]
    public async Task A_client_renews_its_ticket_cache()
    {
        await using var broker = await BrokerProcess.StartAt(Kdc.Within, OneNode);
        await Kdc.Run(CommandLine.Of("kinit", "-l", "15s", "-r", "1h", "-kt", Kdc.PathOf(Alice), Alice));
        var settings = Kdc.Settings(Alice, Cache, "sasl.kerberos.ticket.renew.window.factor=0.2");
        await using var producer = ChildProcess.Start(Kdc.Within(Command(settings, "produce", "--topic=t")));

        await Deadline.Until(
            () => Task.FromResult(Kdc.Log),
            static log => log.Split('\n').Any(static it => it.Contains("TGS_REQ") && it.Contains("krbtgt")));
    }

    [FactWith(Need.Long | Need.Kdc | Need.Kcat)]
    public async Task Nodes_renew_their_tickets_and_outlast_a_dead_KDC()
    {
        await Kdc.Change("addprinc", "-randkey", "-maxlife", "8 seconds", $"brief/{Kdc.Host}");
        await Kdc.NewKey($"brief/{Kdc.Host}");
        await Kdc.Kill();
        await using var first = ChildProcess.Start(Member(1));
        await using var second = ChildProcess.Start(Member(2));
        await Logs(second, "check that the KDC runs");
        await Kdc.Start();
        Assert.True(await first.Prints(1, Deadline.Limit), first.ErrorText);
        Assert.True(await second.Prints(1, Deadline.Limit), second.ErrorText);
        await Deadline.Until(() => Task.FromResult(Kdc.Log), static it => it.Split("TGS_REQ").Length > 7);
        await Create("after-renewals");

        (await Kdc.Kcat(Alice, Bootstrap, "-L")).Succeeded();
        Kdc.Freeze();
        await Logs(second, "the KDC has not answered in time");
        Assert.Equal("", await Errors(Cache));

        await Kdc.Kill();
        await Kdc.Start();
        await Create("after-outage");
    }

    private async Task<IEnumerable<string>> LogInWithPython()
    {
        (await Kdc.Run(CommandLine.Of("kinit", "-kt", Kdc.PathOf(Alice), Alice))).Succeeded();
        var script = Clients.PythonCommand(Clients.KafkaPython, "kerberos_kafka_python.py", Bootstrap);
        return (await Kdc.Run(script)).Succeeded().Lines;
    }

    private static Task<string> Logs(ChildProcess node, string words) =>
        Deadline.Until(() => Task.FromResult(node.ErrorText), it => it.Contains(words));

    private Task<ClientRun> Create(string topic) => Deadline.Until(
        () => Kdc.Run(Command(
            Kdc.Settings(Alice), "topics", "--create", "--if-not-exists", "--topic", topic,
            "--replication-factor", "2")),
        static it => it.ExitCode == 0);

    private static async Task Says(BrokerProcess broker, string words) =>
        Assert.True(await broker.Says(words, Deadline.Limit), broker.Log);

    /// <summary>A node whose controller listener has the service "brief", and sessions of 2 s.</summary>
    private CommandLine Member(int id, params string[] overrides) => Kdc.Within(TestbedProgram.Start(
    [
        .. OneNode, $"node.id={id}", "process.roles=broker,controller", $"log.dirs={Kdc.PathOf($"data{id}")}",
        $"listeners=SASL_PLAINTEXT://{Kdc.Host}:1909{id},C://{Kdc.Host}:1919{id}",
        "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,C:SASL_PLAINTEXT",
        "controller.listener.names=C", $"controller.quorum.voters=1@{Kdc.Host}:19191,2@{Kdc.Host}:19192",
        "sasl.kerberos.service.name=kafka", "listener.name.c.sasl.kerberos.service.name=brief",
        $"listener.name.c.gssapi.sasl.jaas.config={Kdc.Jaas($"brief/{Kdc.Host}")}",
        $"{SessionMs}=2000", .. overrides,
    ]));

    private CommandLine With(string[] variables, CommandLine command) =>
        Kdc.Within(CommandLine.Of("env", [.. variables, command.Program, .. command.Arguments]));

    private CommandLine Command(string settings, params string[] words) =>
        TestbedProgram.Run([.. words, "--bootstrap-server", Bootstrap, "--command-config", settings]);

    private async Task<string> Errors(params string[] overrides) =>
        (await Kdc.Run(Command(Kdc.Settings(Alice, overrides), "topics", "--list"))).Errors;
}
