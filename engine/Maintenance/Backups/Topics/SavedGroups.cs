using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>Reads the positions that groups had in one topic from a backup.</summary>
internal sealed class SavedGroups(SavedCoordinators coordinators, Uuid topicId, string topic)
{
    /// <summary>Returns the groups in the order of their ids.</summary>
    /// <param name="named">The wanted groups, or null for all that have a position.</param>
    public async EngineTask<List<SavedGroup>> Read(IReadOnlyList<string>? named)
    {
        var consumers = (await ReadConsumerGroups(named)).FindAll(IsWanted);
        var lacking = named?.Except(consumers.Select(static it => it.Id)).ToList();
        var shares = lacking is [] ? [] : (await ReadShareGroups()).FindAll(IsWanted);
        return lacking?.Except(shares.Select(static it => it.Id)).FirstOrDefault() is { } id
            ? throw new MaintenanceException(
                StopCause.Refused, $"the backup has no offset of group '{id}' in topic '{topic}'")
            : [.. consumers.Concat(shares).OrderBy(static it => it.Id, StringComparer.Ordinal)];

        bool IsWanted(SavedGroup group) => named?.Contains(group.Id) ?? true;
    }

    private static MaintenanceException Lost(string part) => new(
        StopCause.StoreFailed,
        $"the backup lacks {part}, or it is damaged, so the offsets of some groups are unknown. Name other "
            + "groups with --group, or another backup with --backup");

    private static List<SavedGroup> ByGroup(
        IEnumerable<(string Group, int Partition, OffsetAndMetadata Position)> positions, bool isShare) =>
    [
        .. positions.GroupBy(static it => it.Group).Select(group => new SavedGroup(
            group.Key, isShare, [.. group.Select(static it => (it.Partition, it.Position))])),
    ];

    private async EngineTask<List<SavedGroup>> ReadConsumerGroups(IReadOnlyList<string>? named)
    {
        var all = coordinators.PartitionsOf(TopicNames.Offsets);
        var wanted = all.FindAll(it =>
            named?.Any(id => CoordinatorTopic.PartitionOf(id, all.Count) == it.Name.Partition) ?? true);
        var logs = all.ConvertAll(_ => new OffsetsLog(topic));
        if (await coordinators.Replay(wanted, CoordinatorLog.Group, it => logs[it.Name.Partition])
            is { } lost)
        {
            throw Lost($"{lost}");
        }
        if (logs.Exists(static it => it.HasPending))
        {
            var committing =
                await CommittingTransactions.Read(coordinators) ?? throw Lost(TopicNames.Transactions);
            foreach (var (log, saved) in logs.Zip(all))
            {
                committing.In(saved.Name).ToList().ForEach(it => log.ReplayMarker(it, isCommit: true));
            }
        }

        // The new topic has its own leader epochs.
        var positions =
            from log in logs
            from it in log.Committed
            where it.Value.TopicId.IsZero || it.Value.TopicId == topicId
            let position = new OffsetAndMetadata(new(it.Value.Offset), LeaderEpoch.None, it.Value.Metadata)
            select (it.Key.Group, it.Key.Partition, position);
        return ByGroup(positions, isShare: false);
    }

    private async EngineTask<List<SavedGroup>> ReadShareGroups()
    {
        var (log, partitions) = (new SharesLog(), coordinators.PartitionsOf(TopicNames.ShareState));
        if (await coordinators.Replay(partitions, CoordinatorLog.Share, _ => log) is { } lost)
        {
            throw Lost($"{lost}");
        }
        var positions =
            from key in log.Table.Keys
            let start = log.Table.Find(key)!.StartOffset
            where key.Topic == topicId && start >= 0
            select (key.Group, key.Partition, new OffsetAndMetadata(new(start)));
        return ByGroup(positions, isShare: true);
    }

    /// <summary>The offsets of one topic in one partition of __consumer_offsets.</summary>
    private sealed class OffsetsLog(string topic) : SavedState
    {
        private readonly PendingOffsets _pending = new();
        private readonly SortedSet<long> _writers = [];    // the producer ids of the open transactions

        public OrderedDictionary<(string Group, int Partition), CommittedOffset> Committed { get; } = [];

        public bool HasPending => _writers.Count > 0;

        public override void Replay(ICoordinatorKey key, ICoordinatorValue? value)
        {
            if (key is not OffsetCommitKey at || at.Topic != topic)
            {
                return;
            }
            _pending.Supersede(at.Group, new(topic, at.Partition));
            if (value is OffsetCommitValue offset)
            {
                Committed[(at.Group, at.Partition)] = OffsetRecords.Read(offset);
            }
            else
            {
                Committed.Remove((at.Group, at.Partition));
            }
        }

        public override void ReplayPending(ProducerId producer, ICoordinatorKey key, ICoordinatorValue? value)
        {
            if (key is OffsetCommitKey at && at.Topic == topic && value is OffsetCommitValue offset)
            {
                _pending.Add(producer, at.Group, new(topic, at.Partition), OffsetRecords.Read(offset));
                _writers.Add(producer.Value);
            }
        }

        public override void ReplayMarker(ProducerId producer, bool isCommit)
        {
            _writers.Remove(producer.Value);
            foreach (var (group, partition, offset) in _pending.End(producer, isCommit))
            {
                Committed[(group, partition.Partition)] = offset;
            }
        }
    }

    private sealed class SharesLog : SavedState
    {
        public ShareStateTable Table { get; } = new(0, static (_, _) => { });

        public override void Replay(ICoordinatorKey key, ICoordinatorValue? value) => Table.Apply(key, value);
    }
}

/// <summary>A group's committed offsets in one topic, or the start offsets of a share group.</summary>
internal sealed record SavedGroup(
    string Id, bool IsShare, List<(int Partition, OffsetAndMetadata Position)> Positions);
