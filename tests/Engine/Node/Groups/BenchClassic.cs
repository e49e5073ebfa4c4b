using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>
/// A consumer of the classic protocol that gives up all it reads whenever it joins. As leader it deals
/// partitions out in turn.
/// </summary>
internal sealed class BenchClassic(GroupBench bench, IReadOnlyList<string> topics, string? instance = null)
    : IBenchMember
{
    private GroupJoinResult? _place;
    private Heard<GroupJoinResult>? _joining;
    private Heard<GroupSyncResult>? _syncing;

    public string Id { get; private set; } = "";

    public SortedSet<TopicIdPartition> Owned { get; private set; } = [];

    public IReadOnlyList<string> Topics => topics;

    /// <summary>
    /// How many partitions this member, as leader, leaves unassigned until they are revoked.
    /// </summary>
    public int Withholds { get; init; }

    /// <summary>The user data that this member, as leader, adds to every assignment.</summary>
    public byte[]? UserData { get; init; }

    public bool IsSlow { get; set; }

    public int Generation => _place?.Generation ?? -1;

    public ErrorCode Beat()
    {
        if (_joining is { Answer: null } || _syncing is { Answer: null })
        {
            return ErrorCode.None;    // it waits
        }
        if (_joining?.Answer is { } place)
        {
            _joining = null;
            OnJoined(place);
        }
        else if (_syncing?.Answer is { } part)
        {
            _syncing = null;
            OnSynced(part);
        }
        else if (_place is null)
        {
            Join();
        }
        else
        {
            var error = bench.Groups.Classic.Heartbeat(GroupBench.Id, Id, null, _place.Generation);
            if (error != ErrorCode.None && !(IsSlow && error == ErrorCode.RebalanceInProgress))
            {
                Drop(error);
            }
        }
        return ErrorCode.None;
    }

    public ErrorCode Leave(bool forAWhile = false)
    {
        var error = bench.Groups.Classic.Leave(GroupBench.Id, [(Id, null)])[0];
        Drop(ErrorCode.UnknownMemberId);
        return error;
    }

    private void Drop(ErrorCode error)
    {
        (_place, Owned) = (null, []);
        Id = error is ErrorCode.UnknownMemberId ? "" : Id;
    }

    private void Join()
    {
        var subscription = new ConsumerProtocolSubscription { Topics = [.. topics] };
        _joining = new Heard<GroupJoinResult>();
        bench.Groups.Classic.Join(
            GroupBench.Id,
            new JoinCommand
            {
                MemberId = Id,
                InstanceId = instance,
                ClientId = "c",
                ClientHost = "/h",
                SessionTimeoutMs = 45_000,
                RebalanceTimeoutMs = 30_000,
                ProtocolType = "consumer",
                Protocols = [new MemberProtocol("range", Encode(subscription))],
                NeedsKnownId = true,
            },
            _joining.Hear);
    }

    private void OnJoined(GroupJoinResult place)
    {
        if (place.Error != ErrorCode.None)
        {
            Drop(place.Error);
            Id = place.Error == ErrorCode.MemberIdRequired ? place.MemberId : Id;
            return;
        }
        (_place, Id) = (place, place.MemberId);
        _syncing = new Heard<GroupSyncResult>();
        bench.Groups.Classic.Sync(
            GroupBench.Id,
            new SyncCommand
            {
                MemberId = Id, Generation = place.Generation, Assignments = Deal(place.Members),
            },
            _syncing.Hear);
    }

    private void OnSynced(GroupSyncResult part)
    {
        if (part.Error != ErrorCode.None)
        {
            Drop(part.Error);
            return;
        }
        Owned = Subscription.PartitionsOf(part.Assignment, bench.Topics);
    }

    private SortedDictionary<string, ReadOnlyMemory<byte>> Deal(IReadOnlyList<JoinedMember> members)
    {
        var parts = members.ToDictionary(static one => one.Id, static _ => new List<TopicIdPartition>());
        foreach (var topic in bench.Topics.All)
        {
            var readers = members
                .Where(one => Subscription.TopicsOf(one.Metadata)!.Contains(topic.Name))
                .ToList();
            for (var i = Withholds; i < topic.Partitions && readers.Count > 0; i++)
            {
                parts[readers[i % readers.Count].Id].Add(new TopicIdPartition(topic.Id, i));
            }
        }
        var dealt = new SortedDictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        foreach (var (member, partitions) in parts)
        {
            var part = Subscription.AssignmentOf(partitions, bench.Topics);
            part.UserData = UserData;
            dealt[member] = bench.Encode(part);
        }
        return dealt;
    }

    private static byte[] Encode(ConsumerProtocolSubscription subscription)
    {
        var writer = new WireWriter(new BufferPool(0, poison: false));
        writer.WriteInt16(0);
        subscription.Write(writer, 0);
        return writer.Written.ToArray();
    }
}
