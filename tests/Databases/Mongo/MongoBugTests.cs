using System.Linq;
using Bookkeeper;
using Confluent.Kafka;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>
/// The search finds classic bugs between Kafka and MongoDB, with the same plain test for all.
/// </summary>
public sealed class MongoBugTests(ITestOutputHelper output)
{
    private const string Lost = "The input .* was lost";
    private const string Repeated = "The input .* was repeated";

    public static TheoryData<string, string> Bugs => new()
    {
        { "forgotten-session", Repeated },
        { "repeated-transaction", Repeated },
        { "lost-update", Lost },
        { "no-unique-index", Repeated },
        { "no-resume-token", Lost },
    };

    public static TheoryData<string> Ways => [.. Bugs.Select(static row => (string)row[0])];

    /// <summary>These searches end within a few runs. The long tests have all bugs.</summary>
    [TheoryWith(Need.Mongo)]
    [InlineData("forgotten-session", Repeated)]
    [LongData("lost-update", Lost)]
    [LongData("no-resume-token", Lost)]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string way, string verdict)
    {
        var found = Failure(way, new() { FirstSeed = 1_000 }) ?? "";
        output.WriteLine(found);
        Assert.Matches(verdict, found);

        var replay = new ScenarioSettings { Replay = found.Split("Replay = \"")[1].Split('"')[0] };
        Assert.StartsWith("The replayed run passed", Scenario(way, hasBug: false, replay).Check());
    }

    [TheoryWith(Need.Long | Need.Mongo)]
    [MemberData(nameof(Bugs))]
    public void Four_of_five_searches_find_the_bug(string way, string verdict)
    {
        ulong[] seeds = [1_000, 2_000, 3_000, 4_000, 5_000];

        var found = seeds.Select(seed => Failure(way, new() { FirstSeed = seed })).OfType<string>().ToList();

        output.WriteLine($"runs {CallWords.List(found.Select(one => one.Split("\nRun ")[1].Split(' ')[0]))}");
        Assert.All(found, one => Assert.Matches(verdict, one));
        Assert.InRange(found.Count, 4, 5);
    }

    [TheoryWith(Need.Long | Need.Mongo)]
    [MemberData(nameof(Ways))]
    public void The_corrected_worker_passes_alike_in_a_second_process_with_two_jobs(string way) =>
        output.WriteLine(SecondProcess.AssertPassesAlike(PassAndHash, way, runs: 200, jobsThere: 2));

    private static string PassAndHash(string way, int runs, int jobs)
    {
        var search = new ScenarioSearch(Scenario(way, hasBug: false, new() { MaxTest = runs, Jobs = jobs }));
        return $"{search.Run()}\n{CallWords.List(search.Hashes)}";
    }

    private static string? Failure(string way, ScenarioSettings settings) =>
        Record.Exception(Scenario(way, hasBug: true, settings with { ShrinkRunsMax = 0 }).Check)?.Message;

    private static ClusterScenario Scenario(string way, bool hasBug, ScenarioSettings settings) =>
        new(typeof(Bank), nameof(Bank.Each_payment_is_booked_once))
        {
            ConstructorArguments = [way, hasBug], Settings = settings,
        };

    private sealed class Bank(string way, bool hasBug)
    {
        public void Each_payment_is_booked_once(SimulatedCluster cluster, Distinct<int> payments)
        {
            var database = cluster.UseMongo("mongo:27017/bank");
            database.Insert("accounts", Enumerable.Range(0, 3).Select(id => new Account(id, [])));
            database.Execute("{ create: 'inbox' }");
            database.Execute("{ create: 'bookings' }");
            cluster.CreateTopic("payments", partitions: 2);
            cluster.CreateTopic("receipts");
            string[] names = way == "no-resume-token" ? ["worker"] : ["worker-a", "worker-b"];
            foreach (var name in names)
            {
                cluster.RunProgram<BookingWorker>(name, new() { Arguments = [way, $"{hasBug}"] })
                    .RestartsAfter<KafkaException>();
            }

            cluster.Produce("payments", payments, payment => payment);
            cluster.RunUntilQuiet();

            var added = database.Find<Account>("accounts").SelectMany(account => account.Payments);
            cluster.AssertExactlyOnce(payments, added, one => one);
            cluster.AssertExactlyOnce(payments, database.Values<int>("bookings", "Payment"), one => one);
            cluster.AssertAtLeastOnce(payments, cluster.ReadAll<Null, int>("receipts"), one => one);
        }
    }
}
