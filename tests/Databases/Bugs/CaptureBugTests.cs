using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Pitfalls;
using Testbed.Foundation;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>The search finds the bugs of <see cref="ChangeReader"/>. One fix corrects both.</summary>
public sealed class CaptureBugTests(ITestOutputHelper output)
{
    public static TheoryData<string, string> Bugs => new()
    {
        { "offset-as-id", "The input .* was repeated" },
        { "lsn-as-order", "The input .* was lost" },
    };

    [TheoryWith(Need.Long | Need.Postgres)]
    [MemberData(nameof(Bugs))]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string way, string verdict)
    {
        var shrinkRuns = LongTheoryAttribute.IsWanted ? 30 : 0;
        var found = Failure(way, new() { FirstSeed = 3_000, ShrinkRunsMax = shrinkRuns }) ?? "";

        output.WriteLine(found);
        Assert.Matches(verdict, found);
        var replay = new ScenarioSettings { Replay = found.Split("Replay = \"")[1].Split('"')[0] };
        Assert.StartsWith(found.Split('\n')[0], Failure(way, replay));
        Assert.StartsWith("The replayed run passed", Scenario(way, hasBug: false, replay, []).Check());
    }

    [TheoryWith(Need.Long | Need.Postgres)]
    [MemberData(nameof(Bugs))]
    public void Four_of_five_searches_find_the_bug(string way, string verdict)
    {
        ulong[] seeds = [1_000, 2_000, 3_000, 4_000, 5_000];

        var found = seeds.Select(seed => Failure(way, new() { FirstSeed = seed, ShrinkRunsMax = 0 }))
            .OfType<string>()
            .ToList();

        found.ForEach(one => output.WriteLine($"{way}: run {one.Split("\nRun ")[1].Split(' ')[0]}"));
        Assert.InRange(found.Count, 4, 5);
        Assert.All(found, one => Assert.Matches(verdict, one));
    }

    [FactWith(Need.Postgres)]
    public void The_corrected_reader_passes_alike_in_a_second_process()
    {
        var runs = LongTheoryAttribute.IsWanted ? 200 : 2;

        output.WriteLine(SecondProcess.AssertPassesAlike(PassAndHash, "lsn-as-order", runs, jobsThere: 1));
    }

    /// <summary>Returns the summary, and the hashes of each run's trace and captured records.</summary>
    private static string PassAndHash(string way, int runs, int jobs)
    {
        List<string> hashes = [];
        var summary = Scenario(way, hasBug: false, new() { MaxTest = runs, Jobs = jobs }, hashes).Check();
        Assert.True(hashes.Count >= runs);
        return string.Join('\n', [summary, .. hashes]);
    }

    private static string? Failure(string way, ScenarioSettings settings) =>
        Record.Exception(Scenario(way, hasBug: true, settings, []).Check)?.Message;

    private static ClusterScenario Scenario(
        string way, bool hasBug, ScenarioSettings settings, List<string> hashes) =>
        new(typeof(Bank), nameof(Bank.Each_payment_is_copied_once))
        {
            ConstructorArguments = [way, hasBug, hashes], Settings = settings,
        };

    private sealed class Bank(string way, bool hasBug, List<string> hashes)
    {
        public void Each_payment_is_copied_once(SimulatedCluster cluster, Distinct<int> payments)
        {
            var database = cluster.UsePostgres("db/payments", PaymentWorker.Schema + ChangeReader.Schema);
            database.CaptureChanges("""{ "topic.prefix": "bank", "table.include.list": "public.outbox" }""");
            cluster.CreateTopic("payments", partitions: 2);
            cluster.CreateTopic(ChangeReader.Topic);
            foreach (var name in new[] { "worker-a", "worker-b" })
            {
                cluster.RunProgram<PaymentWorker>(name, new() { Arguments = [way, $"{hasBug}"] })
                    .RestartsAfter<KafkaException>();
            }

            cluster.Produce("payments", payments, payment => payment);
            cluster.RunUntilQuiet();

            cluster.AssertExactlyOnce(payments, database.Query<int>("table copies"), one => one);
            var records = string.Concat(cluster.ReadAll<Ignore, string>(ChangeReader.Topic));
            hashes.Add($"{cluster.Scenario.World.Trace.Hash.Value} {StableHash.Of(records)}");
        }
    }
}
