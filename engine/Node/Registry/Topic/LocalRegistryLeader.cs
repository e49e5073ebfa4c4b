using System;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Registry;

/// <summary>
/// Uses the registry's partition on this broker directly. A single node often cannot connect to itself,
/// because it has no credentials, or advertises an address outside its container.
/// </summary>
internal sealed class LocalRegistryLeader(NodeContext node, RegistryLinks links, TopicImage topic)
    : IRegistryLeader
{
    public async EngineTask<(ErrorCode Error, long Offset)> FindOffset(bool isEnd)
    {
        await node.Shard.Yield();
        return Find(out var error) is not { } partition ? (error, -1)
            : partition.HighWatermark < partition.Leading!.EpochStart ? (ErrorCode.OffsetNotAvailable, -1)
            : (error, (isEnd ? partition.HighWatermark : partition.Log.StartOffset).Value);
    }

    public async EngineTask<(ErrorCode Error, ReadOnlyMemory<byte> Batches)> Fetch(RegistryView after)
    {
        if (Find(out var error) is not { Log: var log } partition)
        {
            return (error, default);
        }
        var (from, end) = (new Offset(after.End), partition.HighWatermark);
        if (from < log.StartOffset || (after.LastEpoch >= 0
            && log.Epochs.EndOffsetForEpoch(new LeaderEpoch(after.LastEpoch), log.EndOffset) is var shared
            && (shared.Epoch.Value < after.LastEpoch || shared.Start < from)))
        {
            return (ErrorCode.OffsetOutOfRange, default);
        }
        if (from >= end)
        {
            return (ErrorCode.None, default);
        }
        var bytes = await log.ReadCopy(from, end, RegistryLimits.FetchBytes);
        return Find(out error) is null ? (error, default)
            : bytes is not null ? (ErrorCode.None, bytes)
            : (ErrorCode.KafkaStorageError, default);
    }

    public async EngineTask<ErrorCode> Append(byte[] batch, long expectedEnd)
    {
        if (Find(out var error) is not { } partition)
        {
            return error;
        }
        error = !partition.HasEnoughInSync ? ErrorCode.NotEnoughReplicas
            : !ConditionalAppend.Holds(partition, expectedEnd) ? ConditionalAppend.Lost
            : batch.Length > partition.Settings.Produce.MaxMessageBytes ? ErrorCode.MessageTooLarge
            : !partition.Log.LogDir.Room.Admits(SpaceUse.Records, batch.Length) ? ErrorCode.KafkaStorageError
            : partition.CheckAppend();
        if (error != ErrorCode.None)
        {
            return error;
        }
        var commit = new CommitWait(node.Shard);
        var ended = commit.Ended.Wait(node.Shard.Now.PlusMs(RegistryLimits.CommitMs));
        partition.Waits.For(partition.Append(batch, null).EndOffset, isCommitted: true, commit, 0);
        await ended;
        return commit.Error;
    }

    private Partition? Find(out ErrorCode error)
    {
        var partition = links.IsStopped ? null : node.Partitions.Find(topic.Id, 0);
        error = partition?.CheckLeader(topic.Partitions[0].LeaderEpoch.Value)
            ?? ErrorCode.NotLeaderOrFollower;
        return error == ErrorCode.None ? partition : null;
    }
}
