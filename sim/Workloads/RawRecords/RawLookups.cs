using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Sends ListOffsets and OffsetForLeaderEpoch, and claims that a scan of the log agrees.</summary>
internal sealed class RawLookups(RawTopic topic)
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;

    public async EngineTask LookUp()
    {
        var log = topic.Any(topic.Logs);
        var broker = topic.BrokerFor(log);
        var known = log.Records.Count == 0 ? null : log.Records.Values[topic.Random.Below(log.Records.Count)];
        var off = (int)topic.Random.Between(-1, 1);
        await (topic.Random.Below(4) switch
        {
            0 => FindEpochEnd(broker, log, Math.Max(0, (known?.Epoch ?? 0) + off)),
            1 => ListOffset(broker, log, topic.Any([Latest, Latest, Earliest, MaxTimestamp, EarliestLocal])),
            _ => ListOffset(broker, log, Math.Max(0, (known?.TimestampMs ?? 0) + off)),
        });
    }

    private bool Agrees(RawLog log, long asked, long offset, long timestampMs, long committedEnd)
    {
        var found = log.Records.GetValueOrDefault(offset);
        return asked switch
        {
            Latest =>
                offset >= committedEnd && (offset == committedEnd || log.Records.ContainsKey(offset - 1)),
            EarliestLocal when topic.IsTiered => offset <= log.Records.Keys.LastOrDefault(offset) + 1,
            Earliest or EarliestLocal => log.Records.Count == 0 || offset == log.Records.Keys[0],
            _ when offset < 0 => log.Below(committedEnd).All(one => one.TimestampMs < Math.Max(0, asked)),
            MaxTimestamp => found?.TimestampMs == timestampMs
                && log.Below(offset).All(one => one.TimestampMs < timestampMs)
                && log.Below(committedEnd).All(one => one.TimestampMs <= timestampMs),
            _ => found?.TimestampMs == timestampMs && timestampMs >= asked
                && log.Below(offset).All(one => one.TimestampMs < asked),
        };
    }

    private async EngineTask ListOffset(NodeId broker, RawLog log, long asked)
    {
        var version = topic.Version(
            ApiKey.ListOffsets, asked switch { MaxTimestamp => 7, EarliestLocal => 8, >= 0 => 1, _ => 0 });
        var part =
            new ListOffsetsRequestPartition { PartitionIndex = log.Partition.Partition, Timestamp = asked };
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            IsolationLevel = (sbyte)(version < 2 ? 0 : topic.Random.Below(2)),
            Topics = [new() { Name = topic.Name, Partitions = [part] }],
        };
        var before = topic.Leadership(broker, log);
        if (await topic.Send<ListOffsetsResponse>(broker, request, version)
            is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } reply] }] }
            && topic.StillLeads(broker, log, before))
        {
            var offset = version == 0 ? reply.OldStyleOffsets.SingleOrDefault(-1) : reply.Offset;
            log.Claim(
                () => Agrees(log, asked, offset, reply.Timestamp, before!.CommittedEnd),
                $"with {before!.CommittedEnd} committed, ListOffsets version {version} for {asked} returned "
                    + $"offset {offset} and timestamp {reply.Timestamp}");
            log.Claim(
                () => version < 4 || asked is not (>= 0 or MaxTimestamp)
                    || reply.LeaderEpoch == (log.Records.GetValueOrDefault(offset)?.Epoch ?? -1),
                $"ListOffsets for {asked} said that offset {offset} has leader epoch {reply.LeaderEpoch}");
        }
    }

    private async EngineTask FindEpochEnd(NodeId broker, RawLog log, int epoch)
    {
        var index = log.Partition.Partition;
        var request = new OffsetForLeaderEpochRequest
        {
            ReplicaId = -1,
            Topics = [new() { Topic = topic.Name, Partitions =
                [new() { Partition = index, LeaderEpoch = epoch }] }],
        };
        var (before, sentAt) = (topic.Leadership(broker, log), topic.Shard.Now);
        if (await topic.Send<OffsetForLeaderEpochResponse>(
            broker, request, topic.Version(ApiKey.OffsetForLeaderEpoch))
            is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None, EndOffset: var end }] }] }
            && topic.StillLeads(broker, log, before) && !topic.MayLackEpochs(sentAt))
        {
            log.Claim(
                () => epoch > before!.View.Epoch.Value
                    ? end < 0
                    : log.Below(before.CommittedEnd).All(one => (one.Epoch <= epoch) == (one.Offset < end)),
                $"the leader of epoch {before!.View.Epoch} said that epoch {epoch} ends at offset {end}");
        }
    }
}
