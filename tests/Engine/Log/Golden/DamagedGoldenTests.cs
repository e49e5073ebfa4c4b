using System.Collections.Generic;
using System.Linq;
using Xunit;

namespace Testbed.Tests.Engine.Log.Golden;

/// <summary>
/// Compares our recovery of a deliberately damaged directory (single-damaged/before) with Kafka's
/// (single-damaged/data1). The results are equal for topics that do not sync. In a topic that syncs, damage
/// followed by valid batches is not a torn tail. Kafka truncates there and loses records silently. Our log
/// goes offline unchanged, so that another replica or an operator can repair it.
/// </summary>
public sealed class DamagedGoldenTests
{
    private const string Before = "single-damaged/before";
    private const string After = "single-damaged/data1";
    private const string Offline = "although a valid batch follows";

    /// <summary>Partition; its damage; its end, or null if it is offline.</summary>
    public static TheoryData<string, string, long?> Outcomes => new()
    {
        { "plain-0", "the last 37 bytes are missing", 136 },
        { "txn-0", "100 bytes 0xab behind the end, and no snapshot", 324 },
        { "__consumer_offsets-1", "a byte of the second batch inverted", null },
        { "__transaction_state-0", "no offset index, 5 bytes of the time index", 41 },
        { "__transaction_state-1", "none", 23 },
        { "__consumer_offsets-0", "none", 0 },
        { "__cluster_metadata-0", "none", 66 },
    };

    [Theory]
    [MemberData(nameof(Outcomes))]
    public void Every_damage_has_its_outcome(string name, string damage, long? end)
    {
        var partition = GoldenPartition.All.Single(one => one.Path == $"{Before}/{name}");
        var kafka = GoldenPartition.All.Single(one => one.Path == $"{After}/{name}");
        var times = GoldenCheck.TimesFor(kafka);

        var (log, synced) = (Open(partition, times, syncs: false), Open(partition, times, syncs: true));
        Assert.Equal((log.End, log.OfflineReason), (synced.End, synced.OfflineReason));
        if (end is null)
        {
            Assert.Contains(Offline, log.OfflineReason);
            return;
        }
        Assert.True((end, null) == (log.End, log.OfflineReason), $"{damage}: {log.End} {log.OfflineReason}");
        GoldenCheck.AnswersAreThoseOfALinearScan(times, log);
        if (!partition.IsMetadata)
        {
            GoldenCheck.IsAsKafkaLeftIt(kafka, times, log, hasTimes: true);
        }
    }

    private static LogReading Open(GoldenPartition partition, List<long> times, bool syncs) =>
        new GoldenBench(partition).Read(
            times,
            int.MaxValue,
            partition.Settings with { SyncBeforeAcknowledge = syncs },
            partition.Opening);
}
