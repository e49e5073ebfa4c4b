using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Shares;

/// <summary>Converts between share state and Kafka's records in __share_group_state.</summary>
internal static class ShareStateRecords
{
    public static ShareSnapshotKey SnapshotKey(ShareKey key) =>
        new() { GroupId = key.Group, TopicId = key.Topic, Partition = key.Partition };

    public static ShareUpdateKey UpdateKey(ShareKey key) =>
        new() { GroupId = key.Group, TopicId = key.Topic, Partition = key.Partition };

    public static ShareSnapshotValue Snapshot(ShareState state, int snapshotEpoch, long wallMs) => new()
    {
        SnapshotEpoch = snapshotEpoch,
        StateEpoch = state.StateEpoch,
        LeaderEpoch = state.LeaderEpoch,
        StartOffset = state.StartOffset,
        DeliveryCompleteCount = state.CompleteCount,
        CreateTimestamp = wallMs,
        WriteTimestamp = wallMs,
        StateBatches =
        [
            .. state.Ranges.Select(static it => new ShareSnapshotValueStateBatch
            {
                FirstOffset = it.First,
                LastOffset = it.End - 1,
                DeliveryState = (sbyte)it.State,
                DeliveryCount = short.CreateSaturating(it.DeliveryCount),
            }),
        ],
    };

    public static ShareUpdateValue Update(ShareState change, int snapshotEpoch) => new()
    {
        SnapshotEpoch = snapshotEpoch,
        LeaderEpoch = change.LeaderEpoch,
        StartOffset = change.StartOffset,
        DeliveryCompleteCount = change.CompleteCount,
        StateBatches =
        [
            .. change.Ranges.Select(static it => new ShareUpdateValueStateBatch
            {
                FirstOffset = it.First,
                LastOffset = it.End - 1,
                DeliveryState = (sbyte)it.State,
                DeliveryCount = short.CreateSaturating(it.DeliveryCount),
            }),
        ],
    };

    public static ShareKey Read(ICoordinatorKey key) => key switch
    {
        ShareSnapshotKey it => new(it.GroupId, it.TopicId, it.Partition),
        ShareUpdateKey it => new(it.GroupId, it.TopicId, it.Partition),
        _ => throw new InvariantException($"record type {key.RecordType} is no share state"),
    };

    public static ShareState Read(ShareSnapshotValue value) =>
        new(value.StateEpoch, value.LeaderEpoch, value.StartOffset)
        {
            CompleteCount = value.DeliveryCompleteCount,
            Ranges = value.StateBatches.ConvertAll(static it =>
                ShareRange.Of(it.FirstOffset, it.LastOffset, it.DeliveryState, it.DeliveryCount)),
        };

    public static ShareState Read(ShareUpdateValue value) =>
        new(ShareState.Unset, value.LeaderEpoch, value.StartOffset)
        {
            CompleteCount = value.DeliveryCompleteCount,
            Ranges = value.StateBatches.ConvertAll(static it =>
                ShareRange.Of(it.FirstOffset, it.LastOffset, it.DeliveryState, it.DeliveryCount)),
        };
}
