using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// All groups of one partition of __consumer_offsets, from their first record to their last. Who asks for
/// what is the requests' matter.
/// </summary>
public sealed class GroupTable
{
    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly GroupTerms _terms;
    private readonly IGroupHost _host;
    private readonly ProtocolChange _protocols;

    public GroupTable(GroupTerms terms, IGroupHost host)
    {
        (_terms, _host) = (terms, host);
        _protocols = new ProtocolChange(terms, host);
        Replay = new GroupReplay(this, terms, host);
        Classic = new ClassicRequests(this, _protocols, terms);
        Offsets = new OffsetRequests(this, host);
    }

    /// <summary>By id.</summary>
    public IReadOnlyCollection<Group> All => _groups.Values;

    /// <summary>Takes the records of the log while it is loaded.</summary>
    public GroupReplay Replay { get; }

    public ClassicRequests Classic { get; }

    public OffsetRequests Offsets { get; }

    public Group? Find(string id) => _groups.GetValueOrDefault(id);

    public void ConsumerHeartbeat(string groupId, ConsumerWish wish, Action<ConsumerAnswer> reply)
    {
        var isJoining = wish.MemberEpoch == ConsumerWish.Joins;
        var group = isJoining ? FindOrAdd(groupId) : Find(groupId);
        var refusal = group is null || (!isJoining && group.Members is not ConsumerMembers)
            ? new ConsumerAnswer(ErrorCode.GroupIdNotFound, $"there is no consumer group '{groupId}'")
            : _protocols.BeginConsumers(group, wish);
        if (refusal is not null)
        {
            reply(refusal);
        }
        else
        {
            ((ConsumerMembers)group!.Members).Heartbeat(wish, reply);
        }
        if (group is not null)
        {
            Settle(group);
        }
    }

    /// <summary>Topics are new, have changed, or some have gone.</summary>
    public void OnTopicsChanged(IReadOnlyCollection<GroupTopic> changed)
    {
        foreach (var group in All.ToList())
        {
            if (group.Members is ConsumerMembers consumers)
            {
                consumers.OnTopicsChanged(changed);
                Settle(group);
            }
        }
    }

    /// <summary>All records are there.</summary>
    public void OnLoaded()
    {
        foreach (var group in _groups.Values)
        {
            group.Members.OnLoaded();
            group.Arm();
        }
        Offsets.OnLoaded();
    }

    /// <summary>Another node has the groups: whoever waits here looks for it.</summary>
    public void OnLeft()
    {
        foreach (var group in _groups.Values)
        {
            (group.Members as ClassicMembers)?.Dismiss(ErrorCode.NotCoordinator);
        }
    }

    /// <summary>Time for what a group has waited for.</summary>
    public void OnTime(string groupId)
    {
        if (Find(groupId) is { } group)
        {
            group.OnTime();
            Settle(group);
        }
    }

    /// <summary>Takes a group without members away, with its offsets.</summary>
    public void Delete(Group group, Action<ErrorCode> whenCommitted)
    {
        Invariant.Assert(group.Members.IsEmpty);
        Offsets.Remove(group, [.. group.Offsets.All.Select(static one => one.Key)]);
        _groups.Remove(group.Id);
        _host.Write(group.Members.Delete(), whenCommitted);
    }

    /// <summary>Drops offsets that have outlived offsets.retention.minutes, and groups without any.</summary>
    public void Expire()
    {
        foreach (var group in _groups.Values.ToList())
        {
            var expired = group.Offsets.Expired(group.Expiry(_terms.OffsetsRetentionMs));
            if (group.Members.IsEmpty && expired.Count == group.Offsets.Count)
            {
                Delete(group, static _ => { });
            }
            else if (expired.Count > 0)
            {
                Offsets.Drop(group, expired);
            }
        }
    }

    /// <summary>A new group begins with offsets only.</summary>
    internal Group FindOrAdd(string id)
    {
        if (Find(id) is not { } group)
        {
            group = new Group(id, new ClassicMembers(new ClassicGroup(id), _terms, _host), _host);
            _groups.Add(id, group);
        }
        return group;
    }

    /// <summary>Something has become of the group.</summary>
    internal void Settle(Group group)
    {
        _protocols.Settle(group);
        if (!DropIfVoid(group))
        {
            group.Arm();
        }
    }

    /// <summary>All there is to do while the log is loaded: nothing is due before it all is there.</summary>
    internal bool DropIfVoid(Group group) => group.IsVoid && _groups.Remove(group.Id);
}
