using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Groups by themselves, with time that the test moves, and a log that it commits.</summary>
internal sealed class GroupBench : IGroupHost
{
    public const string Id = "g";

    private readonly List<(Instant At, string Group)> _due = [];
    private readonly Queue<Action<ErrorCode>> _uncommitted = new();
    private ulong _lastId;

    public GroupBench(GroupCoordinatorConfig? terms = null)
    {
        Terms = terms ?? new GroupCoordinatorConfig { InitialDelayMs = 0 };
        Groups = new GroupTable(Terms, this);
    }

    public GroupCoordinatorConfig Terms { get; }

    public GroupTable Groups { get; }

    public List<GroupRecord> Records { get; } = [];

    /// <summary>Most records that were written together.</summary>
    public int LargestWrite { get; private set; }

    /// <summary>Whether written records stay uncommitted until <see cref="Commit"/>.</summary>
    public bool IsHeld { get; set; }

    public Instant Now { get; private set; } = new Instant(0).PlusMs(1);

    public long WallMs => 1_000_000 + Now.MsSince(new Instant(0));

    public BenchTopics Topics { get; init; } = new();

    IGroupTopics IGroupHost.Topics => Topics;

    /// <summary>Times at which some group is to be looked at.</summary>
    public int DueCount => _due.Count;

    public ConsumerGroupConfig ConfigOf(string groupId) => new(45_000, 5_000, 1_000);

    public Uuid NewId() => new(1, ++_lastId);

    public void WakeBy(string groupId, Instant at) => _due.Add((at, groupId));

    public void Write(IReadOnlyList<GroupRecord> records, Action<ErrorCode> whenCommitted)
    {
        Records.AddRange(records);
        LargestWrite = int.Max(LargestWrite, records.Count);
        _uncommitted.Enqueue(whenCommitted);
        if (!IsHeld)
        {
            Commit();
        }
    }

    public ReadOnlyMemory<byte> Encode(ConsumerProtocolAssignment assignment)
    {
        var writer = new WireWriter(new BufferPool(0, poison: false));
        writer.WriteInt16(0);
        assignment.Write(writer, 0);
        return writer.Written.ToArray();
    }

    /// <summary>Another node that coordinates the groups, as their log has them.</summary>
    public GroupBench Next(GroupCoordinatorConfig? terms = null)
    {
        var next = new GroupBench(terms ?? Terms) { Topics = Topics };
        Records.ForEach(record => next.Groups.Replay.Add(record.Key, record.Value));
        next.Groups.OnLoaded();
        return next;
    }

    public void Commit()
    {
        while (_uncommitted.TryDequeue(out var callback))
        {
            callback(ErrorCode.None);
        }
    }

    /// <summary>Lets time pass, and what is due happen in it.</summary>
    public void PassMs(long ms)
    {
        var until = Now.PlusMs(ms);
        while (_due.Count > 0 && _due.Min() is var next && next.At <= until)
        {
            _due.Remove(next);
            Now = next.At > Now ? next.At : Now;
            Groups.OnTime(next.Group);
        }
        Now = until;
    }

    /// <summary>Joins and hears the answer, now or later; as a client since version 4 does.</summary>
    public Heard<GroupJoinResult> Join(
        string memberId = "", string? instance = null, string says = "t", int rebalanceTimeoutMs = 30_000)
    {
        var heard = new Heard<GroupJoinResult>();
        var wish = Wish(memberId, instance, says) with { RebalanceTimeoutMs = rebalanceTimeoutMs };
        Groups.Classic.Join(Id, wish, heard.Hear);
        if (heard.Answer is { Error: ErrorCode.MemberIdRequired } told)
        {
            heard = new Heard<GroupJoinResult>();
            Groups.Classic.Join(Id, wish with { MemberId = told.MemberId }, heard.Hear);
        }
        return heard;
    }

    /// <summary>Asks for the member's part; parts are given as member=part.</summary>
    public Heard<GroupSyncResult> Sync(GroupJoinResult member, params string[] parts)
    {
        var heard = new Heard<GroupSyncResult>();
        var assignments = new SortedDictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        foreach (var part in parts.Select(static part => part.Split('=')))
        {
            assignments[part[0]] = Encoding.UTF8.GetBytes(part[1]);
        }
        Groups.Classic.Sync(
            Id,
            new SyncCommand
            {
                MemberId = member.MemberId,
                Generation = member.Generation,
                Assignments = assignments,
            },
            heard.Hear);
        return heard;
    }

    /// <summary>A group of one that has its part.</summary>
    public GroupJoinResult Begin(string? instance = null)
    {
        var member = Join(instance: instance).Answer!;
        Sync(member, $"{member.MemberId}=all");
        return member;
    }

    public ErrorCode Heartbeat(GroupJoinResult member) =>
        Groups.Classic.Heartbeat(Id, member.MemberId, null, member.Generation);

    public ErrorCode CommitOffset(GroupJoinResult? member, long offset, string topic = "t")
    {
        var error = CheckCommit(member?.MemberId ?? "", null, member?.Generation ?? -1);
        if (error == ErrorCode.None)
        {
            var committed = new CommittedOffset(offset, -1, "", WallMs, Uuid.Zero);
            Groups.Offsets.Commit(Id, [(new TopicPartition(topic, 0), committed)], static _ => { });
        }
        return error;
    }

    public ErrorCode CheckCommit(string memberId, string? instance, int generation) =>
        Groups.Offsets.CheckCommit(Id, new CommitCommand
        {
            MemberId = memberId,
            InstanceId = instance,
            Generation = generation,
        });

    public long? Offset(string topic = "t") =>
        Groups.Find(Id)?.Offsets.Find(new TopicPartition(topic, 0))?.Offset;

    public static JoinCommand Wish(string memberId, string? instance, string topic) => new()
    {
        MemberId = memberId,
        InstanceId = instance,
        ClientId = "c",
        ClientHost = "/h",
        SessionTimeoutMs = 10_000,
        RebalanceTimeoutMs = 30_000,
        ProtocolType = "consumer",
        Protocols = [new MemberProtocol("range", Subscribed(topic))],
        NeedsKnownId = true,
        CanSkipAssignment = true,
    };

    /// <summary>ConsumerProtocolSubscription, version 0.</summary>
    private static byte[] Subscribed(string topic) =>
        [0, 0, 0, 0, 0, 1, 0, (byte)topic.Length, .. Encoding.UTF8.GetBytes(topic), 255, 255, 255, 255];
}
