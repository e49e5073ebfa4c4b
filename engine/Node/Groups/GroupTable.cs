using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// Holds all groups of one __consumer_offsets partition, and creates, expires and deletes them. Routes
/// ConsumerGroupHeartbeat requests, topic changes and timers to the groups. Other requests go through
/// <see cref="Classic"/> and <see cref="Offsets"/>.
/// </summary>
internal sealed class GroupTable
{
    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly GroupCoordinatorConfig _terms;
    private readonly IGroupHost _host;
    private readonly GroupMigration _protocols;

    public GroupTable(GroupCoordinatorConfig terms, IGroupHost host)
    {
        (_terms, _host) = (terms, host);
        _protocols = new GroupMigration(terms, host);
        Replay = new GroupReplay(this, terms, host);
        Classic = new ClassicRequests(this, _protocols, terms);
        Offsets = new OffsetRequests(this, host);
    }

    /// <summary>The groups, sorted by group id.</summary>
    public IReadOnlyCollection<Group> All => _groups.Values;

    /// <summary>Replays the records while the partition is loading.</summary>
    public GroupReplay Replay { get; }

    public ClassicRequests Classic { get; }

    public OffsetRequests Offsets { get; }

    public PendingOffsets Pending { get; } = new();

    internal StreamsRequests Streams => field ??= new StreamsRequests(this, _host);

    internal GroupsByTopic ByTopic { get; } = new();

    internal int OffsetsPerWrite => _terms.OffsetsPerWrite;

    public Group? Find(string id) => _groups.GetValueOrDefault(id);

    /// <summary>Also finds a group that has nothing but offsets of an open transaction.</summary>
    public Group? FindToDelete(string id) => Pending.Of(id).Count > 0 ? FindOrAdd(id) : Find(id);

    public void ConsumerHeartbeat(string groupId, HeartbeatCommand request, Action<HeartbeatResult> reply)
    {
        var isJoining = request.MemberEpoch == HeartbeatCommand.Joins;
        var group = isJoining ? FindOrAdd(groupId) : Find(groupId);
        var refusal = group is null || (!isJoining && group.Members is not ConsumerMembers)
            ? new HeartbeatResult(ErrorCode.GroupIdNotFound, $"there is no consumer group '{groupId}'")
            : _protocols.BeginConsumers(group, request);
        if (refusal is not null)
        {
            reply(refusal);
        }
        else
        {
            ((ConsumerMembers)group!.Members).Heartbeat(request, reply);
        }
        if (group is not null)
        {
            Settle(group);
        }
    }

    /// <summary>Notifies the groups that topics were created, expanded or deleted.</summary>
    public void OnTopicsChanged(IReadOnlyCollection<GroupTopic> changed) => Notify([.. All], changed);

    /// <summary>Notifies only the groups that may read one of the changed topics.</summary>
    /// <param name="changed">The created and expanded topics.</param>
    /// <param name="names">The names of those topics, and of the deleted ones.</param>
    internal void OnTopicsChanged(IReadOnlyCollection<GroupTopic> changed, List<string> names) =>
        Notify(FindAll(ByTopic.MaySubscribeTo(names)), changed);

    internal List<Group> FindAll(IEnumerable<string> ids) => [.. ids.Select(Find).OfType<Group>()];

    private void Notify(List<Group> groups, IReadOnlyCollection<GroupTopic> changed)
    {
        foreach (var group in groups)
        {
            if (group.Members is ConsumerMembers consumers)
            {
                consumers.OnTopicsChanged(changed);
                Settle(group);
            }
            else if (group.Members is IHeartbeatMembers members)
            {
                members.OnTopicsChanged();
                Settle(group);
            }
        }
    }

    /// <summary>
    /// Restarts the groups' timeouts and catches up with topic changes. Called after the log is loaded, and
    /// when writes resume after too few replicas were in sync.
    /// </summary>
    public void OnLoaded()
    {
        foreach (var group in _groups.Values)
        {
            group.Members.OnLoaded();
            ByTopic.OnChanged(group);
            group.Arm();
        }
        Offsets.OnLoaded();
    }

    /// <summary>
    /// Called when this node stops being the coordinator. Fails pending JoinGroup and SyncGroup requests, so
    /// that the clients look for the new coordinator.
    /// </summary>
    public void OnLeft()
    {
        foreach (var group in _groups.Values)
        {
            (group.Members as ClassicMembers)?.FailPendingRequests(ErrorCode.NotCoordinator);
        }
    }

    /// <summary>Called when a timer of the group fires.</summary>
    public void OnTime(string groupId)
    {
        if (Find(groupId) is { } group)
        {
            group.OnTime();
            Settle(group);
        }
    }

    /// <summary>Deletes an empty group and its offsets.</summary>
    public void Delete(Group group, Action<ErrorCode> whenCommitted)
    {
        Invariant.Assert(group.Members.IsEmpty);
        Offsets.Remove(group, [.. group.Offsets.All.Select(static one => one.Key), .. Pending.Of(group.Id)]);
        Remove(group);
        _host.Write(group.Members.Delete(), whenCommitted);
    }

    public long OffsetsRetentionMs => _terms.OffsetsRetentionMs;

    /// <summary>
    /// Deletes offsets that have exceeded offsets.retention.minutes, and empty groups that have no offsets
    /// left. Skips groups with offsets in an open transaction, because a tombstone would cancel those too.
    /// Share groups never expire, as in Kafka. Returns true if an offset has expired.
    /// </summary>
    public bool Expire()
    {
        var hasExpired = false;
        var expiring = _groups.Values.Where(static one => one.Members is not ShareMembers);
        foreach (var group in expiring.Where(one => Pending.Of(one.Id).Count == 0).ToList())
        {
            var expired = group.Offsets.Expired(group.Expiry(OffsetsRetentionMs));
            hasExpired |= expired.Count > 0;
            if (group.Members.IsEmpty && expired.Count == group.Offsets.Count)
            {
                Delete(group, static _ => { });
            }
            else if (expired.Count > 0)
            {
                Offsets.Drop(group, expired);
            }
        }
        return hasExpired;
    }

    /// <summary>Returns null if the id belongs to another group type, or is unused and stays so.</summary>
    internal ShareMembers? FindShare(string id, bool mayCreate)
    {
        if (mayCreate && Find(id) is null && Pending.Of(id).Count == 0)
        {
            var created = new ShareMembers(id, _host);
            FindOrAdd(id).Members = created;
            created.Create();
            ByTopic.OnChanged(_groups[id]);
        }
        return Find(id)?.Members as ShareMembers;
    }

    /// <summary>Returns the group, creating it as an empty classic group if it does not exist.</summary>
    internal Group FindOrAdd(string id)
    {
        if (Find(id) is not { } group)
        {
            group = new Group(id, new ClassicMembers(new ClassicGroup(id), _terms, _host), _host);
            _groups.Add(id, group);
            ByTopic.OnAdded(group);
        }
        return group;
    }

    /// <summary>
    /// Called after a group has changed. Downgrades a consumer group that has only classic members left, if
    /// the migration policy allows it. Then removes the group if it has no state left, or schedules its next
    /// timer.
    /// </summary>
    internal void Settle(Group group)
    {
        _protocols.Settle(group);
        if (!DropIfVoid(group))
        {
            ByTopic.OnChanged(group);
            group.Arm();
        }
    }

    /// <summary>
    /// Removes the group if it has no state left. Replay calls this instead of <see cref="Settle"/>, because
    /// no timer or downgrade may run before the whole log is loaded.
    /// </summary>
    internal bool DropIfVoid(Group group) => group.IsVoid && Remove(group);

    private bool Remove(Group group)
    {
        ByTopic.OnRemoved(group);
        return _groups.Remove(group.Id);
    }
}
