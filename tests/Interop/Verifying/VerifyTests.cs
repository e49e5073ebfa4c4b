using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>`testbed verify` with real processes.</summary>
public sealed class VerifyTests : IDisposable
{
    private const string OneNode = """
        {"version": 1, "seed": 1, "durationMs": 6000, "nodes": [{"id": 1}], "topics": [{"name": "t"}],
         "clients": [{"kind": "producer", "id": 101, "topic": "t"}],
         "faults": [{"kind": "pause", "id": 1, "atMs": 500, "node": 1, "forMs": 300},
                    {"kind": "clock-jump", "id": 2, "atMs": 600, "node": 1, "byMs": 5},
                    {"kind": "process-crash", "id": 3, "atMs": 2000, "node": 1, "downMs": 100}]}
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_killed_node_keeps_its_records_and_a_simulated_fault_is_listed()
    {
        var result = await Verify(0, Saved(OneNode));

        Assert.Equal("fault 2 (clock-jump): needs the simulator", $"{result["leftOut"]!.AsArray().Single()}");
        var history =
            File.ReadLines($"{result["folder"]}/history.jsonl").Select(static it => JsonNode.Parse(it)!);
        Assert.Equal(
            (int)result["acknowledged"]!, history.Count(it => $"{it["type"]} {it["outcome"]}" == "send ok"));
        Assert.Equal(
            2, File.ReadLines($"{result["folder"]}/node-1.log").Count(static it => it.StartsWith("===")));
        Assert.True(File.Exists($"{result["folder"]}/timeline.html"));
    }

    [LongFact]
    public async Task A_generated_plan_passes_on_three_nodes()
    {
        var result = await Verify(0, "--seed", "4", "--seconds", "6", "--network", "127.0.5.0/24");

        Assert.True((int)result["acknowledged"]! > 0);
        Assert.True((int)result["matchingFollowers"]! > 0);
        Assert.Equal("node 1: testbed, broker and controller, log.dirs=data", $"{result["layout"]![0]}");
        Assert.Contains("//127.0.5.1:", File.ReadAllText($"{result["folder"]}/node-1.properties"));
    }

    [Fact]
    public async Task A_taken_port_is_named()
    {
        using var taken = new TcpListener(IPAddress.Parse("127.0.6.1"), 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;

        await using var verify = Start(Saved(OneNode), "--network", "127.0.6.0/24", "--port", $"{port}");

        Assert.True(await verify.Ends(Limit));
        Assert.Contains($"cannot listen at 127.0.6.1:{port}", verify.ErrorText);
    }

    /// <summary>A record lingers for 5 ms, so the limit is exceeded on any machine.</summary>
    [LongFact]
    public async Task A_pause_above_the_limit_fails_the_run() => Assert.Contains(
        "the limit is 1 ms. All other checks passed, so the records were right",
        $"{(await Verify(1, Saved(OneNode), "--max-pause-ms", "1"))["violation"]}");

    [Fact]
    public async Task No_node_outlives_a_killed_command()
    {
        await using var verify = Start(Saved(OneNode.Replace("6000", "600000")));
        await Until(HasNodes);

        verify.Signal(UnixSignal.Kill);

        await Until(() => !HasNodes());
    }

    [LongFact]
    public async Task An_existing_cluster_keeps_only_what_it_had()
    {
        await using var broker = await BrokerProcess.Start(
            "transaction.state.log.num.partitions=1",
            "offsets.topic.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1");
        await Ask("topics", "--create", "--topic", "testbed-verify-of-another");

        var result = await Verify(0, "--bootstrap-server", broker.Bootstrap, "--seconds", "2");

        Assert.Empty(result["leftOut"]!.AsArray());
        Assert.Equal(
            ["testbed-verify-of-another"], (await Ask("topics", "--list", "--exclude-internal")).Lines);
        Assert.Empty((await Ask("groups", "--list")).Lines);

        async Task<ClientRun> Ask(params string[] words) =>
            (await ClientProgram.Run(TestbedProgram.Run([.. words, "--bootstrap-server", broker.Bootstrap])))
                .Succeeded();
    }

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafka_loses_records_with_acks_1_when_a_leader_is_cut_off() => Assert.Matches(
        "inconsistent-offsets|lost-write|unseen",
        $"{(await Verify(1, Shipped("cut-off-leader"), "--nodes", "kafka"))["promise"]}");

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Testbed_replaces_Kafka_in_a_rolling_restart() => Assert.True(
        (bool)(await Verify(
            0, Shipped("rolling-restart"), "--nodes", "kafka", "--restart-as", "testbed"))["ok"]!);

    private static string Shipped(string plan) =>
        Path.Join(RepositoryFolder.Root, "runner", "Sim", $"{plan}.json");

    private static async Task Until(Func<bool> isSo)
    {
        for (var left = Limit.TotalSeconds; !isSo(); left--)
        {
            Assert.True(left > 0);
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Nodes and their guards work in the folder of the run.</summary>
    private bool HasNodes() => Directory.GetDirectories("/proc")
        .Any(it => Target(new FileInfo($"{it}/cwd")).StartsWith(_folder.Path));

    private static string Target(FileInfo link)
    {
        try
        {
            return link.LinkTarget ?? "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private string Saved(string plan)
    {
        File.WriteAllText(_folder.PathOf("plan.json"), plan);
        return _folder.PathOf("plan.json");
    }

    private ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start(
            TestbedProgram.Run(["verify", "--json", "-o", _folder.PathOf("it's here"), .. arguments]));

    private async Task<JsonNode> Verify(int exitCode, params string[] arguments)
    {
        await using var verify = Start(arguments);
        Assert.True(await verify.Ends(Limit), verify.ErrorText);
        Assert.True(verify.Result().ExitCode == exitCode, verify.OutputText + verify.ErrorText);
        await Until(() => !HasNodes());
        return JsonNode.Parse(verify.Result().Lines[0])!;
    }
}
