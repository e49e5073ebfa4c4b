using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Replays __share_group_state from its files as records are committed, and ignores pruning. Compares each
/// decision of a share coordinator with that history.
/// </summary>
internal sealed class ShareStateLog(OracleSet oracles, ICollection<ShareBroker> brokers)
{
    private readonly SortedDictionary<ShareKey, ShareHistory> _histories = [];
    private readonly Dictionary<TopicPartition, (Offset End, LeaderEpoch Epoch)> _committed = [];
    private readonly Dictionary<(ShareBroker, LeaderEpoch, ShareKey), StoredShare?> _live = [];

    public IEnumerable<TopicPartition> Partitions =>
        Enumerable.Range(0, PartitionCount)
            .Select(static it => new TopicPartition(ShareCoordinator.Topic, it));

    private int PartitionCount => oracles.NewestMetadata.Topic(ShareCoordinator.Topic)?.Partitions.Count ?? 0;

    public ShareHistory Of(ShareKey key) => _histories.GetValueOrDefault(key) ?? (_histories[key] = new());

    /// <summary>Returns the offset of the oldest record that a reload needs.</summary>
    public Offset NeededFrom(TopicPartition partition) => _histories
        .Where(it => it.Value.Latest is not null && PartitionOf(it.Key) == partition)
        .Select(static it => it.Value.SnapshotAt)
        .Append(_committed.GetValueOrDefault(partition).End)
        .Min();

    /// <summary>Reads the records that any leader has committed since the last call.</summary>
    public void CatchUp()
    {
        foreach (var partition in Partitions)
        {
            foreach (var broker in brokers)
            {
                if (broker.Find(partition) is { IsLeader: true } led
                    && led.HighWatermark > _committed.GetValueOrDefault(partition).End
                    && broker.FilesOf(partition) is { } files)
                {
                    foreach (var (offset, key, value) in Unread(files, led.HighWatermark))
                    {
                        OnCommitted(broker, key, value, offset);
                        _committed[partition] = (offset + 1, led.Epoch);
                    }

                    oracles.Audit!.Starts.Allow(partition, NeededFrom(partition));
                }
            }
        }
    }

    public void OnDecided(ShareBroker broker, ShareStateDecided decided)
    {
        var ((api, key, given), error, state) = decided;
        var after = ReferenceEquals(state, ShareState.None) ? null : StoredShare.Of(state);
        var term = (broker, broker.Find(PartitionOf(key))!.Epoch, key);
        if (_live.TryGetValue(term, out var before) || TryReplay(broker, key, out before))
        {
            var expected = StoredShare.Serve(before, api, given);
            var mayBeRepeated =
                api == ApiKey.InitializeShareGroupState && given.StateEpoch == before?.StateEpoch;
            if (!mayBeRepeated || $"{after}" != $"{before}")
            {
                broker.Same(SharePromises.State, $"{key} after {api}", $"{expected}", $"{(error, after)}");
            }
        }

        _live[term] = after;
        Of(key).Decided.Add($"{after}");
        if (api == ApiKey.ReadShareGroupStateSummary)
        {
            Of(key).Summaries.Add(after);
        }
    }

    /// <summary>
    /// Compares all states that a coordinator has loaded, also those that no call asks for.
    /// </summary>
    public void OnLoaded(ShareBroker broker, ShareStatesLoaded loaded)
    {
        CatchUp();
        var keys = _histories.Keys.Where(it => PartitionOf(it) == loaded.Partition).Union(loaded.Table.Keys);
        foreach (var key in keys.ToList())
        {
            if (TryReplay(broker, key, out var expected))
            {
                var found = loaded.Table.Find(key) is { } state ? StoredShare.Of(state) : null;
                broker.Same(SharePromises.State, $"the loaded state of {key}", $"{expected}", $"{found}");
            }
        }
    }

    private TopicPartition PartitionOf(ShareKey key) =>
        new(ShareCoordinator.Topic, CoordinatorTopic.PartitionOf($"{key}", PartitionCount));

    /// <summary>
    /// Computes the state that a new coordinator must have. Fails if it is already deposed, or if the files
    /// may still lack what it decided in its previous leader epoch.
    /// </summary>
    private bool TryReplay(ShareBroker broker, ShareKey key, out StoredShare? state)
    {
        CatchUp();
        state = Of(key).Latest;
        if (broker.FilesOf(PartitionOf(key)) is not { } files
            || files.Partition.Epoch < _committed.GetValueOrDefault(PartitionOf(key)).Epoch
            || (files.Log.WrittenEnd < files.Log.EndOffset
                && _live.ContainsKey((broker, new LeaderEpoch(files.Partition.Epoch.Value - 1), key))))
        {
            return false;
        }

        state = Unread(files, files.Log.WrittenEnd).Where(it => it.Key == key)
            .Aggregate(state, static (old, it) => Apply(old, it.Value));
        return true;
    }

    private void OnCommitted(ShareBroker broker, ShareKey key, ICoordinatorValue? value, Offset offset)
    {
        var history = Of(key);
        var (before, after) = (history.Latest, Apply(history.Latest, value));
        history.SnapshotAt = value is ShareSnapshotValue ? offset : history.SnapshotAt;

        // Records are committed in the order of their decisions. A snapshot may repeat the state.
        var index = history.Decided.IndexOf($"{after}");
        history.Decided.RemoveRange(0, $"{after}" == $"{before}" ? 0 : index + 1);
        if (index < 0 && $"{after}" != $"{before}"
            && (after is not null || broker.Image.Topic(key.Topic) is not null))
        {
            broker.Fail(SharePromises.State, $"{key}: no call explains the record at {offset}, with {after}");
        }

        broker.Require(
            SharePromises.State,
            value is not ShareSnapshotValue it || it is { CreateTimestamp: > 0, WriteTimestamp: > 0 },
            "a snapshot lacks the times by which Kafka renews it");
        history.Add(after, broker.WorldTime);
        if (before is null || after?.StateEpoch != before.StateEpoch || after.Start < before.Start)
        {
            history.ResetAt = history.States.Count - 1;
        }
    }

    private static StoredShare? Apply(StoredShare? old, ICoordinatorValue? value) => value switch
    {
        ShareSnapshotValue it => StoredShare.Of(ShareStateRecords.Read(it)),
        ShareUpdateValue it => old?.With(ShareStateRecords.Read(it)),
        _ => null,
    };

    private List<(Offset At, ShareKey Key, ICoordinatorValue? Value)> Unread(AuditedReplica files, Offset end)
    {
        var start = _committed.GetValueOrDefault(files.Partition.Name).End;
        var records = new List<(Offset, ShareKey, ICoordinatorValue?)>();
        foreach (var segment in files.Segments())
        {
            foreach (var stored in segment.Batches.Where(it => it.End > start && it.End <= end))
            {
                var reader = stored.Read();
                while (reader.TryRead(out var record))
                {
                    var fields = new WireReader(record.Key.Bytes.ToArray());
                    var key = CoordinatorRecordFrame.ReadKey(CoordinatorLog.Share, ref fields)!;
                    fields = new WireReader(record.Value.Bytes.ToArray());
                    var value = record.Value.IsNull
                        ? null
                        : CoordinatorRecordFrame.ReadValue(
                            CoordinatorLog.Share, key.RecordType, ref fields, out _);
                    records.Add((stored.Base + record.OffsetDelta, ShareStateRecords.Read(key), value));
                }
            }
        }

        return records;
    }
}
