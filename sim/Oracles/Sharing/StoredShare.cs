using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Shares;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>The stored state of a share partition, with one entry per offset instead of ranges.</summary>
internal sealed record StoredShare(int StateEpoch, int LeaderEpoch, long Start, int CompleteCount)
{
    public ImmutableSortedDictionary<long, (int Count, DeliveryState State)> Records { get; private init; } =
        ImmutableSortedDictionary<long, (int, DeliveryState)>.Empty;

    public static StoredShare Of(ShareState state) =>
        new StoredShare(state.StateEpoch, state.LeaderEpoch, state.StartOffset, state.CompleteCount)
            .With(state);

    public bool IsDone(long offset) =>
        offset < Start || Records.Find(offset).State != DeliveryState.Available;

    public bool IsArchiving(long offset) => Records.Find(offset).State == DeliveryState.Archiving;

    /// <summary>Whether the record is done, and does not wait for a dead-letter topic.</summary>
    public bool IsComplete(long offset) => IsDone(offset) && !IsArchiving(offset);

    public bool HasRecordsOf(StoredShare other) =>
        (StateEpoch, Start) == (other.StateEpoch, other.Start) && Records.SequenceEqual(other.Records);

    /// <summary>Merges a change. For each offset the higher count wins, and then the higher state.</summary>
    public StoredShare With(ShareState change)
    {
        var (start, records) = (long.Max(Start, change.StartOffset), Records.ToBuilder());
        records.RemoveRange(Records.Keys.TakeWhile(it => it < start));
        foreach (var (first, end, state, count) in change.Ranges)
        {
            for (var offset = long.Max(first, start); offset < end; offset++)
            {
                if ((count, state).CompareTo(records.GetValueOrDefault(offset)) > 0)
                {
                    records[offset] = (count, state);
                }
            }
        }

        var completeCount = change.StartOffset < Start ? CompleteCount
            : change.StartOffset == Start ? int.Max(CompleteCount, change.CompleteCount)
            : change.CompleteCount;
        return new(StateEpoch, int.Max(LeaderEpoch, change.LeaderEpoch), start, completeCount)
        {
            Records = records.ToImmutable(),
        };
    }

    /// <summary>Returns the outcome that the protocol defines for a call. Null means no state.</summary>
    public static (ErrorCode, StoredShare?) Serve(StoredShare? old, ApiKey api, ShareState call) => api switch
    {
        ApiKey.ReadShareGroupStateSummary => (ErrorCode.None, old),
        ApiKey.DeleteShareGroupState => (ErrorCode.None, null),
        not ApiKey.InitializeShareGroupState when old is null => (ErrorCode.InvalidRequest, old),
        not ApiKey.InitializeShareGroupState
            when call.LeaderEpoch >= 0 && call.LeaderEpoch < old.LeaderEpoch =>
            (ErrorCode.FencedLeaderEpoch, old),
        ApiKey.ReadShareGroupState =>
            (ErrorCode.None, old with { LeaderEpoch = int.Max(old.LeaderEpoch, call.LeaderEpoch) }),
        _ when call.StateEpoch >= 0 && call.StateEpoch < old?.StateEpoch => (ErrorCode.FencedStateEpoch, old),
        ApiKey.InitializeShareGroupState => (
            ErrorCode.None,
            call.StateEpoch == old?.StateEpoch && call.StartOffset < 0
                ? old
                : new(
                    call.StateEpoch, old?.LeaderEpoch ?? 0, call.StartOffset, call.StartOffset < 0 ? -1 : 0)),
        _ when call.StateEpoch > old!.StateEpoch => (ErrorCode.FencedStateEpoch, old),
        _ when call.Ranges.Any(static it => it.First < 0 || it.Count <= 0) => (ErrorCode.InvalidRequest, old),
        _ => (ErrorCode.None, old.With(call with { LeaderEpoch = old.LeaderEpoch })),
    };

    public override string ToString() =>
        $"state epoch {StateEpoch}, leader epoch {LeaderEpoch}, start {Start}, {CompleteCount} complete, "
        + $"records {string.Concat(Records)}";
}
