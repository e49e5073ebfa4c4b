using System;
using System.Diagnostics;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Coyote;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Tests.Shared;
using Testbed.Tests.Testing.Examples;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>A test's saved failure under the `testbed` program and under Coyote.</summary>
public sealed class ScenarioCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("testbed-scenario-");

    private static string Tests => typeof(Billing).Assembly.Location;

    [LongFact]
    public async Task The_program_replays_shows_and_shrinks_a_failure()
    {
        var scenario = new ClusterScenario(typeof(BuggyServices), nameof(BuggyServices.Null_value));
        var plan = Save(
            scenario.PlanOf(seed: 1, services: 1) with
            {
                DurationMs = 4_000, Faults = [new Stall(1, 101, 10) { Id = 1 }],
            });
        var own =
            scenario.Prepare(PlanText.Read(await File.ReadAllTextAsync(plan)), null).RunUntil(Instant.Never);

        Assert.Contains("--assembly FILE.dll", await Testbed(2, "sim", "replay", plan));
        var trace = await Testbed(1, "sim", "replay", plan, "--assembly", Tests, "--trace");
        Assert.Contains($"hash={own.Hash:x16}", trace);
        Assert.Contains("service=reader line=threw NullReferenceException", trace);
        var shown = await Testbed(0, "sim", "show", plan, "--assembly", Tests);
        Assert.StartsWith($"broken promise {ScenarioPromises.ServiceRuns}", shown);
        await Testbed(0, "sim", "shrink", plan, "--assembly", Tests, "-o", "small.json", "--runs-max", "15");
        var small = PlanText.Read(await File.ReadAllTextAsync(In("small.json")));
        Assert.Empty(small.Faults);
        Assert.Contains('/', small.Scenario!.Inputs);
    }

    [LongFact]
    public async Task The_program_tells_shrinks_and_explores_an_aimed_failure()
    {
        var test = $"{typeof(BuggyServices).FullName}.{nameof(BuggyServices.Commit_before_processing)}";
        var plan = Save(ScenarioCase.Parse("3:1:t::32:s:d5000:kill,101,before,produce,out,9,100")
            .ToPlan(test, new ScenarioSettings { Brokers = 1 }));

        var told = await Testbed(1, "sim", "replay", plan, "--assembly", Tests);
        Assert.Contains("by the test at", told);
        Assert.Contains("copier was killed just before it sent 8 to out", told);
        await Testbed(1, "explore", plan, "--assembly", Tests, "--runs", "1");
        await Testbed(0, "sim", "shrink", plan, "--assembly", Tests, "-o", "small.json", "--runs-max", "15");
        await Testbed(0, "sim", "show", "small.json", "--assembly", Tests);
        var story = await StoryOfPage("small.html");
        var turn = story["lines"]!.AsArray().Single(line => (int)line!["number"]! == (int)story["turn"]!)!;
        Assert.Equal(
            ("copier", "copier was killed just before it sent 0 to out", "in-0 offset 0"),
            ($"{story["names"]!["101"]}", $"{turn["text"]}", $"{turn["record"]}"));
    }

    [LongFact]
    public async Task The_program_replays_shrinks_and_shows_the_failure_of_a_protocol()
    {
        var scenario = new ClusterScenario(typeof(ScenarioCommandTests), nameof(Lease_after_a_restart));
        scenario.Settings = new() { ShrinkRunsMax = 20 };
        var found = Assert.Throws<ClusterPropertyException>(scenario.Check).Message;
        var saved = PlanText.Read(await File.ReadAllTextAsync(found.Split("sim show \"")[1].Split('"')[0]));
        var plan = Save(saved);

        var told = await Testbed(1, "sim", "replay", plan, "--assembly", Tests);
        Assert.Contains($"hash={scenario.Prepare(saved, null).RunUntil(Instant.Never).Hash:x16}", told);
        Assert.Contains("server started again", told);
        await Testbed(0, "sim", "shrink", plan, "--assembly", Tests, "-o", "small.json", "--runs-max", "30");
        await Testbed(0, "sim", "show", "small.json", "--assembly", Tests);
        var story = await StoryOfPage("small.html");
        Assert.Equal("server", $"{story["names"]!["101"]}");
        Assert.Contains("server sent Grant(", $"{story["lines"]}");
    }

    [LongFact]
    public async Task The_program_repeats_and_shrinks_a_race()
    {
        var found = Assert.Throws<ClusterPropertyException>(RacingPackage.Of("count").Check).Message;
        var saved = PlanText.Read(await File.ReadAllTextAsync(found.Split("sim show \"")[1].Split('"')[0]));
        var own = RacingPackage.Of("count").Prepare(saved, null).RunUntil(Instant.Never);

        var told = await Testbed(1, "sim", "replay", Save(saved), "--assembly", Tests, "--trace");
        Assert.Contains($"hash={own.Hash:x16}", told);
        Assert.Contains("thread 2 of job meanwhile read _count", told);
        Assert.Contains("kind=held-thread", told);

        var plan = Save(saved with { Faults = [new Stall(1, 101, 10) { Id = 1 }, .. saved.Faults] });
        await Testbed(0, "sim", "shrink", plan, "--assembly", Tests, "-o", "small.json", "--runs-max", "8");
        Assert.Equal(saved.Faults, PlanText.Read(await File.ReadAllTextAsync(In("small.json"))).Faults);
    }

    [LongFact]
    public async Task The_explorer_runs_a_test_in_different_orders() => Assert.Contains(
        "runs=3 orders=3 broken=0",
        await Testbed(0, "explore", Save(SmallBilling(1)), "--assembly", Tests, "--runs", "3"));

    [Fact]
    public void Coyote_chooses_the_order_of_a_test()
    {
        var run = new CoyoteRun(SmallBilling, BillingScenario().Prepare);
        Assert.Null(run.Explore(CoyoteRun.Configure(iterations: 2).WithRandomStrategy()));
        Assert.Null(run.Problem);
        Assert.NotEmpty(run.Plan!.Order!.Picks);
        Assert.Equal(run.Report, BillingScenario().Prepare(run.Plan, null).RunUntil(Instant.Never));
    }

    /// <summary>The processes differ in their processor counts and in their hash codes of strings.</summary>
    [LongTheory]
    [InlineData(20)]
    public async Task Runs_have_the_same_hashes_in_each_process(int count)
    {
        var scenario = BillingScenario();
        scenario.Settings = new ScenarioSettings { Brokers = 1, EndSize = 10 };
        for (var seed = 1; seed <= count; seed++)
        {
            var plan = Save(scenario.PlanOf((ulong)seed, services: 1));
            var one = await HashOf(plan, processors: "1");
            var other = await HashOf(plan, processors: "8");
            Assert.True(one == other, $"seed {seed} has the hashes {one} and {other}");
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static ClusterScenario BillingScenario() =>
        new(typeof(Billing), nameof(Billing.Every_order_is_billed_once))
    {
        Settings = new ScenarioSettings { Brokers = 1, EndSize = 5, Faults = ClusterFaults.None },
    };

    private static Plan SmallBilling(ulong seed) =>
        BillingScenario().PlanOf(seed, services: 1) with { DurationMs = 2_000 };

    private static void Lease_after_a_restart(ProtocolCluster cluster) =>
        Leases.Test(cluster, LeaseBug.GrantsAfterRestart);

    private async Task<JsonNode> StoryOfPage(string name)
    {
        var packed = (await File.ReadAllTextAsync(In(name))).Split("id=\"recording\">")[1].Split('<')[0];
        using var page =
            new GZipStream(new MemoryStream(Convert.FromBase64String(packed)), CompressionMode.Decompress);
        return (await JsonNode.ParseAsync(page))!["story"]!;
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);

    private string Save(Plan plan)
    {
        File.WriteAllText(In("plan.json"), PlanText.Write(plan));
        return In("plan.json");
    }

    private async Task<string> HashOf(string plan, string processors)
    {
        var start = StartOf(["sim", "replay", plan, "--assembly", Tests]);
        start.Environment["DOTNET_PROCESSOR_COUNT"] = processors;
        var text = await Run(start, exitCode: 0);
        Assert.Contains(" hash=", text);
        return text.Split(" hash=")[1].Split(' ')[0];
    }

    private Task<string> Testbed(int exitCode, params string[] arguments) =>
        Run(StartOf(arguments), exitCode);

    private ProcessStartInfo StartOf(string[] arguments) =>
        new("dotnet", [Path.Combine(AppContext.BaseDirectory, "testbed.dll"), .. arguments])
        {
            WorkingDirectory = _folder.FullName,
        };

    private static async Task<string> Run(ProcessStartInfo start, int exitCode)
    {
        var run = await ProcessRun.Of(start);
        var text = run.Output + run.Errors;
        Assert.True(exitCode == run.ExitCode, text);
        return text;
    }
}
