using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>Serves the members of a streams group (KIP-1071).</summary>
internal sealed class StreamsMembers : IHeartbeatMembers
{
    private readonly IGroupHost _host;
    private readonly StreamsTargets _targets;
    private readonly StreamsProgress _progress;

    public StreamsMembers(string id, IGroupHost host)
    {
        (_host, Group) = (host, new StreamsGroup(id));
        _targets = new StreamsTargets(Group, host);
        _progress = new StreamsProgress(Group, _targets, host);
        Heartbeats = new StreamsHeartbeats(Group, _targets, _progress, host);
    }

    public StreamsGroup Group { get; }

    public StreamsHeartbeats Heartbeats { get; }

    public TopologyLayout Layout => _targets.Layout;

    /// <summary>The reason why the last attempt did not create an internal topic; otherwise null.</summary>
    public string? CreationFailure { get; set; }

    public int Count => Group.Members.Count;

    public string GroupType => "streams";

    public string StateName =>
        Count == 0 ? "Empty"
        : Layout.Obstacle is not null ? "NotReady"
        : Group.Epoch > Group.AssignmentEpoch ? "Assigning"
        : Group.Members.All(Group.IsReconciled) ? "Stable"
        : "Reconciling";

    public bool IsVoid => Group.IsVoid;

    /// <summary>
    /// The last target assignment of an empty group was computed when its last member left.
    /// </summary>
    public long EmptySinceMs => Group.AssignedMs;

    public Instant NextDeadline => Instant.Min(_progress.NextDeadline, _targets.Due);

    public IReadOnlySet<string> Subscribed() => new SortedSet<string>(
        Count == 0 ? [] : Layout.Topology.Readers.Select(static it => it.Key), StringComparer.Ordinal);

    public TaskOffsets OffsetsOf(string memberId) => _targets.OffsetsOf(memberId);

    public void Apply(ICoordinatorKey key, ICoordinatorValue? value) => Group.Apply(key, value);

    public void OnLoaded()
    {
        _progress.RestartTimeouts();
        OnTopicsChanged();
    }

    public void OnTopicsChanged() => Change(changes => _targets.Update(haveMembersChanged: false, changes));

    public void OnTime() => Change(_progress.RemoveLate);

    /// <summary>
    /// Accepts an older epoch if the member has had the active tasks of all partitions since then. A stream
    /// thread commits while its heartbeat thread may already have a newer epoch.
    /// </summary>
    public ErrorCode CheckCommit(CommitCommand commit)
    {
        if (Group.Find(commit.MemberId) is null)
        {
            return commit.Generation < 0 && Count == 0 ? ErrorCode.None : ErrorCode.UnknownMemberId;
        }
        var holding = Group.HoldingOf(commit.MemberId);
        return !commit.KnowsEpochs ? ErrorCode.UnsupportedVersion
            : commit.Generation == holding.Epoch ? ErrorCode.None
            : commit.Generation < holding.Epoch && commit.Partitions.All(WasOwned) ? ErrorCode.None
            : ErrorCode.StaleMemberEpoch;

        bool WasOwned(TopicIdPartition at) => _host.Topics.Find(at.Topic) is { } topic
            && Layout.Topology.Readers[topic.Name].Any(
                id => holding.HasOwnedSince(new StreamsTask(id, at.Partition), commit.Generation));
    }

    public ErrorCode CheckFetch(string memberId, int epoch) =>
        memberId.Length == 0 && epoch < 0 ? ErrorCode.None
        : Group.Find(memberId) is null ? ErrorCode.UnknownMemberId
        : Group.HoldingOf(memberId).Epoch == epoch ? ErrorCode.None
        : ErrorCode.StaleMemberEpoch;

    public IReadOnlyList<GroupRecord> Delete() => StreamsRecords.Delete(Group.Id);

    private void Change(Action<GroupChanges> change)
    {
        var changes = new GroupChanges(Apply);
        change(changes);
        if (changes.Records is [_, ..] records)
        {
            _host.Write(records, static _ => { });
        }
    }
}
