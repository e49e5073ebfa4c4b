using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Fetches from random offsets and searches random timestamps, and compares the results with the leader's
/// files. Records may vanish during a request, so a result must cover those that remain afterwards.
/// </summary>
internal sealed class ChurnReader(ClientContext client)
{
    public const string PromiseId = "L7";

    private const long TimeoutMs = 500;

    private readonly Prng _random = client.Shard.Random("reads");
    private readonly Admin _admin = new(client.Cluster);

    public async EngineTask Check(TopicPartition partition)
    {
        if (Leader(partition) is not { } leader
            || leader.Log.StartOffset >= leader.Partition.LastStableOffset)
        {
            return;
        }
        var isolation = _random.Chance(1, 2) ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted;
        var epoch = leader.Partition.Epoch;
        var problem = await (_random.Chance(1, 2) ? Fetch(leader, isolation) : Search(leader, isolation));
        if (Leader(partition) == leader && leader.Partition.Epoch == epoch)
        {
            client.Expected.Promises.Count(PromiseId);
            client.Shard.Trace.Mark("client.read-compared-with-files");
            client.Check(problem is null ? null : new BrokenPromise(PromiseId, $"{partition}: {problem}"));
        }
    }

    /// <summary>
    /// Returns the replica that the client will ask, unless it may be outdated or is swapping files.
    /// </summary>
    private AuditedReplica? Leader(TopicPartition partition) =>
        client.Cluster.KnownLeader(partition) is { IsFound: true } known
        && client.Expected.Oracles.Audit!.Find(known.Leader.Node, partition)
            is { Partition.IsLeader: true, Log.SegmentLock.IsTaken: false } replica
            ? replica
            : null;

    /// <summary>Returns nothing after a crash, which may have torn the files.</summary>
    private List<DiskRecord> Records(AuditedReplica leader, bool withAborted)
    {
        var batches = Leader(leader.Partition.Name) == leader ? leader.Batches() : [];
        var records = withAborted
            ? batches.Where(static batch => !batch.Header.IsControl).SelectMany(static batch => batch.Records)
            : new ImpliedState(batches).Records;
        return [.. records.Where(record => record.Offset >= leader.Log.StartOffset)];
    }

    private async EngineTask<string?> Fetch(AuditedReplica leader, IsolationLevel isolation)
    {
        var end = leader.Partition.LastStableOffset;
        var withAborted = isolation != IsolationLevel.ReadCommitted;
        var from = new Offset(_random.Between(leader.Log.StartOffset.Value, end.Value - 1));
        var before = Records(leader, withAborted).ConvertAll(static it => (it.Offset, it.TimestampMs));
        var consumer = new PartitionConsumer(client.Cluster, new ConsumerOptions
        {
            Isolation = isolation,
            PartitionBytesMax = (int)new NumberRange(50, 20_000).Draw(_random),
        });
        consumer.Assign(leader.Partition.Name, from);
        var poll = await consumer.Poll(TimeoutMs);
        consumer.Close();
        if (poll.Error != ErrorCode.None)
        {
            return from < leader.Log.StartOffset ? null : $"a fetch from {from} got {poll.Error}";
        }
        var read = poll.Records.Select(static it => (it.Offset, it.TimestampMs)).ToList();
        var owed = Records(leader, withAborted).Where(it => it.Offset >= from && it.Offset < poll.Next);
        return owed.Select(static it => (it.Offset, it.TimestampMs)).Except(read)
            .Concat(read.Where(it => it.Offset < end).Except(before))
            .Select(wrong => $"a fetch from {from} ({isolation}) and the files differ at {wrong.Offset}")
            .FirstOrDefault();
    }

    private async EngineTask<string?> Search(AuditedReplica leader, IsolationLevel isolation)
    {
        var (end, before) = (leader.Partition.LastStableOffset, Records(leader, withAborted: true));
        var isForMax = before.Count == 0 || _random.Chance(1, 3);
        var wantedMs = isForMax ? OffsetFinder.MaxTimestamp
            : long.Max(0, before[_random.Below(before.Count)].TimestampMs + _random.Between(-1, 1));
        var markers = leader.Batches().Where(static batch => batch.IsMarker).Select(static it => it.Base);
        var localStart = leader.Log.StartOffset;
        var told = await _admin.ListOffset(leader.Partition.Name, wantedMs, isolation, TimeoutMs);
        var isFound = told.Offset != Offset.None;
        var isStored = !isFound || told.Offset >= end || markers.Contains(told.Offset)
            || (told.Offset < localStart && leader.Settings.Exists(static it => it.IsTiered))
            || before.Exists(it => (it.Offset, it.TimestampMs) == (told.Offset, told.TimestampMs));
        var leastMs = isForMax ? long.Max(told.TimestampMs, 0) : wantedMs;
        var hasBetter = Records(leader, withAborted: true).Exists(it => it.Offset < end
            && it.TimestampMs >= leastMs
            && (!isFound || it.Offset < told.Offset || (isForMax && it.TimestampMs > leastMs)));
        var isRight = isStored && !hasBetter && (!isFound || told.TimestampMs >= leastMs);
        return told.Error != ErrorCode.None || isRight ? null
            : $"a search for timestamp {wantedMs} finds {told.TimestampMs} at offset {told.Offset}";
    }
}
