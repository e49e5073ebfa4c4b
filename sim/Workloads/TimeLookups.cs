using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promises F8 and L7: ListOffsets returns the first record with the requested or a later timestamp.
/// The expected result comes from a full read of the partition.
/// </summary>
internal sealed class TimeLookups(ClientContext client, ExpectedTopic topic)
{
    private const int LookupsPerPartition = 4;
    private const long TimeoutMs = 10_000;
    private const long SpreadMs = 50;

    private readonly Admin _admin = new(client.Cluster);

    /// <summary>
    /// Checks one partition. Its producers must have finished, and its records must have been read.
    /// A record above the log's end is lost, which the check of the history reports.
    /// </summary>
    public async EngineTask Check(int index, long end)
    {
        var records = topic.Times[index].Between(client.Expected.StartOf(topic, index), end).ToList();
        if (records.Count == 0)
        {
            return;
        }
        var random = client.Shard.Random("lookups");
        for (var count = 0; count < LookupsPerPartition; count++)
        {
            var near = records[random.Below(records.Count)].TimestampMs;
            var wantedMs = near + random.Between(-SpreadMs, SpreadMs);
            if (await Ask(index, wantedMs) is { } told)
            {
                // Records may have been deleted between the request and the response.
                var start = client.Expected.StartOf(topic, index);
                JudgeFirst(index, wantedMs, told, First(records, start, wantedMs));
            }
        }
        if (await Ask(index, OffsetFinder.MaxTimestamp) is { } latest)
        {
            JudgeLatest(index, latest, records);
        }
    }

    /// <summary>
    /// Sends ListOffsets and checks that the result was not already deleted. Returns null after an error or
    /// disk damage.
    /// </summary>
    private async EngineTask<long?> Ask(int index, long timestampMs)
    {
        var deletedBelow = topic.DeletedBelow.GetValueOrDefault(index);
        var response = await _admin.ListOffset(
            topic.Partition(index), timestampMs, IsolationLevel.ReadUncommitted, TimeoutMs);
        if (response.Error != ErrorCode.None || !client.Judges("F8", client.Expected.ExcuseFor(topic.Name)))
        {
            return null;
        }
        var told = response.Offset.Value;
        if (told != Offset.None.Value && told < deletedBelow)
        {
            Fail(index, $"a search by time finds {told}, and all below {deletedBelow} was deleted");
        }
        return told;
    }

    /// <summary>
    /// Checks that the returned record is not too old, and not above the first matching record that must
    /// still exist. A lower offset is allowed, because a requested deletion may not have happened.
    /// </summary>
    private void JudgeFirst(int index, long wantedMs, long told, long owed)
    {
        var isNone = told == Offset.None.Value;
        var isEarly = topic.Times[index].Find(told) is { } timestampMs && timestampMs < wantedMs;
        if (isEarly || (isNone ? long.MaxValue : told) > owed)
        {
            Fail(index, $"the first record from {wantedMs} ms on is at {owed}, and the broker says {told}");
        }
    }

    /// <summary>
    /// Checks that no record that must still exist has a larger timestamp than the returned record.
    /// </summary>
    private void JudgeLatest(int index, long told, List<StoredTime> records)
    {
        var start = client.Expected.StartOf(topic, index);
        var owedMs = records.Where(record => record.Offset >= start)
            .Select(static record => record.TimestampMs).DefaultIfEmpty(long.MinValue).Max();
        if ((topic.Times[index].Find(told) ?? long.MinValue) < owedMs)
        {
            Fail(index, $"the largest timestamp is {owedMs}, and the broker names offset {told}");
        }
    }

    private void Fail(int index, string problem) =>
        client.Check(new BrokenPromise("F8", $"{topic.Partition(index)}: {problem}"));

    /// <summary>Returns the first offset with at least the wanted timestamp, or long.MaxValue.</summary>
    private static long First(IReadOnlyList<StoredTime> records, long from, long wantedMs)
    {
        foreach (var record in records)
        {
            if (record.Offset >= from && record.TimestampMs >= wantedMs)
            {
                return record.Offset;
            }
        }
        return long.MaxValue;
    }
}
