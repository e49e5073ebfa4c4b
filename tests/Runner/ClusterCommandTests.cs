using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.NetworkInformation;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Runner;

/// <summary>
/// `testbed cluster`: three processes that agree on their metadata, whichever of them is killed.
/// CONTROLLER_KILLS says how often; 3 when it is not set.
/// </summary>
public sealed class ClusterCommandTests(ITestOutputHelper output)
{
    private const int UsualKills = 3;
    private const int BasePort = 21_092;
    private const int ResponseMsMax = 15_000;

    private static readonly string[] Servers =
        [.. Enumerable.Range(0, 3).Select(static node => $"127.0.0.1:{BasePort + node}")];

    /// <summary>Sockets need short paths.</summary>
    [Fact]
    public async Task A_long_directory_for_temporary_files_is_no_obstacle()
    {
        using var folder = new TemporaryFolder();
        using var asking = new TestbedProcess(
            new Dictionary<string, string> { ["TMPDIR"] = folder.PathOf(new string('t', 120)) },
            ["cluster", "--data", folder.Path, "--restart", "1"]);
        var (exitCode, errors) = await asking.End();
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.StartsWith($"testbed cluster: no cluster runs in {folder.Path}", errors);
    }

    [Theory]
    [InlineData("listeners=SASL_SSL://:1", "num.partitions=4", "listeners has TLS or SASL")]
    [InlineData("", "log.dirs=other", "this command chooses that setting")]
    [InlineData("num.partitions=many", "message.max.bytes=9", "Invalid value many")]
    public async Task Settings_that_cannot_apply_are_refused(string line, string setting, string expected)
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("file"), line);

        var run = await Run($"cluster --data {folder.Path} -c {folder.PathOf("file")} --override {setting}");

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains(expected, run.Error);
    }

    [FactWith(Need.Long | Need.Interrupt)]
    public async Task Whenever_the_controller_is_killed_another_decides_and_all_know_the_same()
    {
        using var folder = new TemporaryFolder();
        using var cluster = new TestbedProcess(
            "cluster", "--data", folder.Path, "--base-port", $"{BasePort}", "--json",
            "--override", "num.partitions=3");
        var processes = ProcessesOf(await cluster.ReadLine());
        var tookMs = new List<long>();
        for (var kill = 0; kill < Kills(); kill++)
        {
            var controller = await Controller();
            using (var process = Process.GetProcessById(processes[controller]))
            {
                process.Kill();
                await process.WaitForExitAsync();
            }
            tookMs.Add(await Create($"made-{kill}", Others(controller)));
            Assert.NotEqual(controller, await Controller());
            var restarted = await Run($"cluster --data {folder.Path} --restart {controller}");
            Assert.StartsWith(
                $"node {controller} serves {Servers[controller - 1]}, process ", restarted.Text);
            processes[controller] = int.Parse(restarted.Text.Split(' ')[^1], CultureInfo.InvariantCulture);
        }
        output.WriteLine($"admin requests after a kill took {string.Join(", ", tookMs.Order())} ms");

        // The last node is still rejoining the ISRs.
        await Run($"health --bootstrap-server {Servers[0]} --wait 120");
        var known = new List<string>();
        foreach (var server in Servers)
        {
            known.Add((await Run($"topics --bootstrap-server {server} --describe --json")).Text);
        }
        Assert.Single(known.Distinct());
        Assert.Contains("\"partition\":2", known[0]);
        Assert.Contains($"made-{Kills() - 1}", known[0]);
        await Stop(cluster);
    }

    /// <summary>A dynamic quorum looks for its voters at their old ports.</summary>
    [FactWith(Need.Interrupt)]
    public async Task A_cluster_stops_while_its_nodes_wait_for_a_quorum()
    {
        const int OtherPort = BasePort + 10;
        using var folder = new TemporaryFolder();
        using var first = new TestbedProcess("cluster", "--data", folder.Path, "--base-port", $"{BasePort}");
        await first.ReadLine();
        var upgrade = $"features upgrade --release-version 4.4 --bootstrap-server {Servers[0]}";
        Assert.Contains("makes the quorum dynamic", (await Run($"{upgrade} --dry-run")).Error);
        await Deadline.Until(() => Run(upgrade), static it => it is { ExitCode: ExitCode.Ok, Error: "" });
        await Stop(first);

        using var moved = new TestbedProcess("cluster", "--data", folder.Path, "--base-port", $"{OtherPort}");
        await Deadline.Until(
            static () => Task.FromResult(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()),
            static all => all.Any(static it => it.Port == OtherPort + 1_000));

        await Stop(moved);
    }

    private static async Task Stop(TestbedProcess cluster)
    {
        cluster.Signal(System.Runtime.InteropServices.PosixSignal.SIGTERM);
        Assert.Equal(ExitCode.Ok, (await cluster.End()).ExitCode);
    }

    private static int Kills() =>
        int.TryParse(Environment.GetEnvironmentVariable("CONTROLLER_KILLS"), out var kills)
            ? kills
            : UsualKills;

    /// <summary>Creates a topic through any of the others, again until it is there.</summary>
    private static async Task<long> Create(string topic, string servers)
    {
        var watch = Stopwatch.StartNew();
        while (watch.ElapsedMilliseconds < ResponseMsMax)
        {
            var made = await Run($"topics --bootstrap-server {servers} --create --topic {topic} "
                + "--if-not-exists");
            if (made.ExitCode == ExitCode.Ok)
            {
                return watch.ElapsedMilliseconds;
            }
        }
        throw new TimeoutException($"{topic} is not made within {ResponseMsMax} ms");
    }

    private static async Task<int> Controller()
    {
        var told = await Run($"quorum describe --bootstrap-server {string.Join(',', Servers)} --json");
        using var quorum = JsonDocument.Parse(told.Text);
        return quorum.RootElement.GetProperty("leaderId").GetInt32();
    }

    private static string Others(int node) =>
        string.Join(',', Servers.Where(server => server != Servers[node - 1]));

    private static SortedDictionary<int, int> ProcessesOf(string? line)
    {
        using var cluster = JsonDocument.Parse(line!);
        var processes = new SortedDictionary<int, int>();
        foreach (var node in cluster.RootElement.GetProperty("nodes").EnumerateArray())
        {
            processes.Add(node.GetProperty("id").GetInt32(), node.GetProperty("processId").GetInt32());
        }
        return processes;
    }

    private static Task<Invocation> Run(string line) => Invocation.Run(line.Split(' '));
}
