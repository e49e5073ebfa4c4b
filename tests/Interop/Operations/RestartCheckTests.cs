using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// `testbed health` finds what a running node hides until its restart. Controller 1 and broker 2 use mutual
/// TLS, and the command can reach only the broker.
/// </summary>
public sealed class RestartCheckTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TestAuthority _authority = new("Root");
    private readonly string _host = new LoopbackNetwork().AddressOf(1);
    private readonly List<ChildProcess> _nodes = [];

    private string Bootstrap => $"{_host}:19092";

    public async Task InitializeAsync()
    {
        await Start(1, "process.roles=controller", $"listeners=C://{_host}:19093");
        var directories = $"log.dirs={PathOf("data2")},{PathOf("more2")}";
        await Start(2, "process.roles=broker", $"listeners=PLAINTEXT://{Bootstrap}", directories);
        await Deadline.Until(
            () => Run("health", "--wait", "10"),
            static it => it.Lines is ["healthy: 1 of 1 brokers, 0 partitions, controller 1 is active"]);
    }

    [LongFact]
    public async Task Each_changed_file_that_would_block_a_restart_fails_the_check_until_its_repair()
    {
        var settings = await File.ReadAllTextAsync(PathOf("1.properties"));
        (string File, string? Text, string Words)[] changes =
        [
            ("1.properties", null, "controller 1: the node would not start again.*1.properties"),
            ("1.properties", $"{settings}num.partitions=many", "controller 1: .*num.partitions"),
            ("1.properties", $"{settings}log.dirs={PathOf("new")}", "controller 1: .*would lose its data"),
            ("1.properties", $"{settings}cluster.id=other", "controller 1: .*cluster.id is other"),
            ("1.properties", $"{settings}listeners=C://{Bootstrap}", "controller 1: .*19092"),
            ("1.properties", $"{settings}listeners=C://{_host}:19094", "controller 1: .*change both"),
            ("1.properties", $"{settings}http.listener=http://{Bootstrap}", "controller 1: .*http.listener"),
            ("1.pem", null, "controller 1: the node would not start again.*1.pem cannot be read"),
            ("1.pem", _authority.Issue("CN=node", [_host], isExpired: true), "controller 1: .*has expired"),
            ("1.pem", _authority.Issue("CN=node", ["127.0.0.1"]), "controller 1: .*does not name the adv"),
            ("2.ca", new TestAuthority("Other").Pem, "broker 2: .*controller 1 at .*not in the truststore"),
        ];
        foreach (var (file, text, words) in changes)
        {
            var before = await File.ReadAllTextAsync(PathOf(file));
            Replace(file, text);

            var problem = new Regex($"restart-blocked\",\"problem\":\"{words}", RegexOptions.NonBacktracking);
            var run = await Deadline.Until(() => Run("health", "--json"), it => problem.IsMatch(it.Text));

            Assert.Equal(1, run.ExitCode);
            Replace(file, before);
        }
        await File.AppendAllTextAsync(PathOf("1.properties"), "num.partitions=3");
        Replace("1.pem", _authority.Issue("CN=node", [_host]));
        (await Run("health", "--wait", "60")).Succeeded();
    }

    [Fact]
    public async Task A_directory_with_replicas_must_stay_and_a_new_address_is_named_as_unchecked()
    {
        (await Run("topics", "--create", "--topic", "orders", "--partitions", "4")).Succeeded();
        var settings = await File.ReadAllTextAsync(PathOf("2.properties"));

        Replace("2.properties", $"{settings}log.dirs={PathOf("data2")}");
        await Deadline.Until(() => Run("health"), it => it.Text.Contains($"without {PathOf("more2")}, "));

        Replace("2.properties", $"{settings}advertised.listeners=PLAINTEXT://{_host}:19095");
        await Deadline.Until(
            () => Run("health"),
            static it => it.ExitCode == 0 && it.Text.Contains("not checked on broker 2: its new address"));
    }

    [Fact]
    public async Task The_procedures_stop_no_node_that_could_not_return()
    {
        Assert.Contains("this command has failed for node 1", await Script("replace-kafka.sh", "back", "1"));
        (await Run("features", "upgrade", "--feature", "share.version=2")).Succeeded();
        Assert.Contains("share.version=2 needs Kafka 4.4", await Script("replace-kafka.sh", "back", "1"));

        Replace("1.pem", "no key");
        var restart = await Run("maintain", "restart", "1", "--stop=false", "--start=true", "--wait=1");
        Assert.Contains("the cluster is not healthy", restart.Errors);

        // The controller's present problems come through the broker too.
        await Deadline.Until(
            () => Run("health", "--ignore", "restart-blocked"),
            static it => it.Text.Contains("controller 1: listener C keeps its earlier certificates"));
    }

    public async Task DisposeAsync() =>
        await Task.WhenAll(_nodes.Select(static it => it.DisposeAsync().AsTask()));

    public void Dispose() => _folder.Dispose();

    private string PathOf(string name) => _folder.PathOf(name);

    private void Replace(string file, string? text)
    {
        if (text is null)
        {
            File.Delete(PathOf(file));
            return;
        }
        File.WriteAllText(PathOf("next"), text);
        File.Move(PathOf("next"), PathOf(file), overwrite: true);
    }

    private async Task Start(int id, params string[] own)
    {
        Replace($"{id}.pem", _authority.Issue("CN=node", [_host]));
        Replace($"{id}.ca", _authority.Pem);
        await File.WriteAllLinesAsync(PathOf($"{id}.properties"),
        [
            $"node.id={id}", $"log.dirs={PathOf($"data{id}")}", "http.listener=none",
            $"controller.quorum.voters=1@{_host}:19093", "controller.listener.names=C",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,C:SSL", "ssl.client.auth=required",
            $"ssl.keystore.location={PathOf($"{id}.pem")}", $"ssl.truststore.location={PathOf($"{id}.ca")}",
            .. own,
        ]);
        _nodes.Add(ChildProcess.Start(
            TestbedProgram.Run("start", "--new-cluster", "--config", PathOf($"{id}.properties"))));
    }

    private Task<ClientRun> Run(params string[] words) =>
        ClientProgram.Run(TestbedProgram.Run([.. words, "--bootstrap-server", Bootstrap]));

    /// <summary>Runs a procedure whose NODE_STOP fails, and returns its errors.</summary>
    private async Task<string> Script(string name, params string[] arguments)
    {
        TestbedProgram.WriteLauncher(_folder.Path);
        var script = Path.Combine(RepositoryFolder.Root, "runner", "Deploy", "procedures", name);
        var run = await ClientProgram.Run(CommandLine.Of(
            "env",
            [
                $"TESTBED={PathOf("testbed")}", $"BOOTSTRAP_SERVER={Bootstrap}", "WAIT_SECONDS=1",
                "NODE_STOP=false", "NODE_START=true", "NODE_USE_KAFKA=true", script, .. arguments,
            ]));
        return run.Errors;
    }
}
