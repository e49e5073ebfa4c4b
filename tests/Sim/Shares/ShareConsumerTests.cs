using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Tests.Sim.Clusters;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>The client library's share consumer, on a partition with six records.</summary>
public sealed class ShareConsumerTests
{
    private const string Group = "workers";
    private const long TimeoutMs = 25_000;    // below the lock duration
    private static readonly TopicPartition Jobs = new("jobs", 0);

    private readonly List<AcknowledgeResult> _results = [];
    private readonly ClusterBench _bench = new(
        seed: 3,
        count: 3,
        settings: ["offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"]);

    public ShareConsumerTests()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Jobs.Topic, 1, 3)], TimeoutMs));
        var producer = new Producer(_bench.Cluster, new ProducerOptions());
        for (var i = 0; i < 6; i++)
        {
            _bench.Send(producer, new ProducerRecord(Jobs.Topic, null, new byte[1]) { Partition = 0 });
        }

        Assert.True(Rewind().IsOk);
    }

    [Fact]
    public void A_poll_accepts_the_last_records_and_closing_releases_them()
    {
        var member = Join(isExplicit: false);
        Assert.Equal("0x1 1x1 2x1", Text(Poll(member)));
        Assert.Equal("3x1 4x1 5x1", Text(Poll(member)));
        Assert.Equal([Jobs], member.Assignment);
        Assert.Equal(ErrorCode.NonEmptyGroup, Rewind().Error);

        Assert.True(_bench.Run(() => member.Close()).IsOk);

        Assert.Equal([new(new(0), new(2), AcknowledgeType.Accept)], Assert.Single(_results).Ranges);
        Assert.Empty(_bench.Run(() => _bench.Admin.ShareGroups.Describe(Group, TimeoutMs)).Value!.Members);
        Assert.Equal("3x2 4x2 5x2", Text(Poll(Join())));
    }

    [Fact]
    public void Records_are_acknowledged_once_in_any_order()
    {
        var member = Join();
        var (first, second) = (Poll(member), Poll(member));
        member.Acknowledge(second[1]);
        member.Acknowledge(first[1], AcknowledgeType.Release);
        member.Acknowledge(first[0], AcknowledgeType.Renew);
        member.Acknowledge(first[0], AcknowledgeType.Reject);

        Assert.False(member.Acknowledge(first[1]));
        Assert.Throws<ArgumentException>(() => member.Acknowledge(default));
        Assert.True(Commit(member).IsOk);
        Assert.Equal("1x2", Text(Poll(member)));
        var start = _bench.Run(() => _bench.Admin.ShareGroups.ListOffsets(Group, TimeoutMs)).Value![0];
        Assert.Equal((1, 4), (start.Offset.Value, start.Lag));
    }

    [Fact]
    public void Only_a_renewed_lock_outlasts_its_duration()
    {
        var member = Join();
        var records = Poll(member);
        Pass(member.LockDurationMs!.Value * 2 / 3);
        member.Acknowledge(records[0], AcknowledgeType.Renew);
        Assert.True(Commit(member).IsOk);
        Pass(member.LockDurationMs!.Value * 2 / 3);

        member.Acknowledge(records[0]);
        Assert.True(Commit(member).IsOk);
        member.Acknowledge(records[1]);
        Assert.True(Commit(member) is { Error: ErrorCode.InvalidRecordState, MayBeStored: false });
    }

    [Fact]
    public void A_new_leader_delivers_the_records_whose_commit_has_failed()
    {
        var member = Join(isExplicit: false);
        Poll(member);
        Assert.True(Commit(member).IsOk);
        Poll(member);

        _bench.Crash(_bench.Cluster.Metadata.LeaderOf(Jobs).Leader.Node, CrashKind.Process);

        Assert.Equal(Jobs, Assert.Single(Commit(member).Refused).Key);
        Assert.Equal("3x1 4x1 5x1", Text(Poll(member)));
    }

    [Fact]
    public void A_member_that_stops_polling_leaves_until_its_next_poll()
    {
        var member = Join(pollIntervalMs: 1_000);
        Poll(member);
        Pass(10_000);

        Assert.Empty(_bench.Run(() => _bench.Admin.ShareGroups.Describe(Group, TimeoutMs)).Value!.Members);
        Assert.Equal("3x1 4x1 5x1", Text(Poll(member)));
    }

    private static string Text(IEnumerable<ShareRecord> records) =>
        string.Join(' ', records.Select(static it => $"{it.Record.Offset}x{it.DeliveryCount}"));

    private ShareConsumer Join(bool isExplicit = true, int pollIntervalMs = 300_000) =>
        _bench.Run<ShareConsumer>(async () =>
        {
            var member = new ShareConsumer(_bench.Cluster, new()
            {
                GroupId = Group,
                IsExplicit = isExplicit,
                PollRecordsMax = 3,
                IsRecordLimitStrict = true,
                PollIntervalMaxMs = pollIntervalMs,
                OnAcknowledged = _results.Add,
            });
            member.Subscribe([Jobs.Topic]);
            return member;
        });

    private IReadOnlyList<ShareRecord> Poll(ShareConsumer it) => _bench.Run(() => it.Poll(TimeoutMs)).Records;

    private CommitResult Commit(ShareConsumer member) => _bench.Run(() => member.Commit(TimeoutMs));

    private CommitResult Rewind() =>
        _bench.Run(() => _bench.Admin.ShareGroups.AlterOffsets(Group, new() { [Jobs] = default }, TimeoutMs));

    private void Pass(long ms) => _bench.World.RunUntil(_bench.World.Now.PlusMs(ms));
}
