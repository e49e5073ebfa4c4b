using System.Collections.Generic;
using System.IO;
using System.Linq;
using Confluent.Kafka;
using Microsoft.Data.Sqlite;
using Tellers;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>A program's files meet power cuts, a full disk, and kills between two operations.</summary>
public sealed class DiskFaultTests
{
    public static TheoryData<string> Ways =>
        ["Appends", "Rewrites", "Renames", "WritesThrough", "IgnoresErrors", "UsesSqlite"];

    [Theory]
    [InlineData("Appends", "ledger lost bytes that were not synced")]
    [LongData("Rewrites", "just before it wrote to the opened file ledger")]
    [LongData("Renames", "ledger lost bytes that were not synced")]
    [LongData("WritesThrough", "ledger lost bytes that were not synced")]
    [InlineData("IgnoresErrors", "no space left")]
    [LongData("UsesSqlite", "ledger.db-wal lost bytes that were not synced")]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string way, string words)
    {
        var settings =
            new ScenarioSettings { Faults = ClusterFaults.Disks, ShrinkRunsMax = 15, EndSize = 10 };

        var found = Assert.Throws<ClusterPropertyException>(Of(way, "bug", settings).Check).Message;

        Assert.Contains("was lost", found);
        Assert.Contains(words, found);
        var replay = settings with { Replay = TellerRun.ReplayLineIn(found) };
        Assert.StartsWith("The replayed run passed", Of(way, "sound", replay).Check());
    }

    [LongTheory]
    [MemberData(nameof(Ways))]
    public void The_sound_teller_passes_a_whole_search(string way) =>
        Assert.StartsWith("Ok, passed 100 runs", Of(way, "sound", new()).Check());

    [Fact]
    public void A_kill_inside_the_lock_of_a_type_does_not_block_the_next_start() => Assert.StartsWith(
        "The replayed run passed",
        Of("LocksItsType", "sound", TellerRun.With("kill,101,before,file,ledger,1,500")).Check());

    [Fact]
    public void Without_faults_of_disks_no_file_loses_bytes() => Assert.StartsWith(
        "Ok, passed",
        Of("Appends", "bug", new() { MaxTest = 6, EndSize = 10, Faults = ClusterFaults.Services }).Check());

    private static ClusterScenario Of(string way, string kind, ScenarioSettings settings) =>
        new(typeof(LedgerRun), nameof(LedgerRun.Each_payment_is_kept))
        {
            ConstructorArguments = [way, kind],
            Settings = settings with { RuledOut = ["all"], RaceRunsMax = 0, Brokers = 1 },
        };

    private sealed class LedgerRun(string way, string kind)
    {
        public void Each_payment_is_kept(SimulatedCluster cluster, Distinct<int> payments)
        {
            var teller = cluster.RunProgram<Teller>("teller", new() { Arguments = [$"Ledgers.{way}", kind] })
                .RestartsAfter<KafkaException>();
            cluster.Produce("payments", payments);
            cluster.RunUntilQuiet();

            var path = Path.Combine(teller.Folder, "ledger");
            var text = File.Exists(path) ? File.ReadAllText(path) : "";
            var kept = way == "UsesSqlite"
                ? Rows($"{path}.db")
                : payments.Where(one => text.Contains($"({one})"));
            cluster.AssertAtLeastOnce(payments, kept, static one => one);
        }

        private static List<int> Rows(string path)
        {
            using var database = new SqliteConnection($"Data Source={path};Pooling=false");
            database.Open();
            using var command = new SqliteCommand("select id from payments", database);
            using var reader = command.ExecuteReader();
            List<int> rows = [];
            while (reader.Read())
            {
                rows.Add(reader.GetInt32(0));
            }
            return rows;
        }
    }
}
