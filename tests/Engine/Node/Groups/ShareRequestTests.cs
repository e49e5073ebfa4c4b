using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Shares;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>The timers and limits of share groups, which the conformance scenarios do not reach.</summary>
public sealed class ShareRequestTests
{
    private readonly NodeBench _bench = new(
        1, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
        "group.share.max.share.sessions=2", "group.share.max.size=5", "group.share.assignment.interval.ms=0",
        "group.share.record.lock.duration.ms=2000");

    private readonly Uuid _topic;
    private RawClient _client;

    public ShareRequestTests()
    {
        _client = _bench.Connect();
        _bench.CreateTopic(_client, "t", 2);
        _topic = Ask<MetadataResponse>(new MetadataRequest { Topics = null }, 12).Topics[0].TopicId;
        Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "g" }, 3);
        _bench.RunForMs(1_000);
        Join("a");
        _bench.RunForMs(1_000);
        Fetch("a");
    }

    [Fact]
    public void A_lock_lasts_as_long_as_the_broker_setting_says_even_below_the_bound_for_groups()
    {
        Produce();

        Assert.Equal("0..0 #1", Acquired(Fetch("a")));
        Assert.Equal("", Acquired(Fetch("b", waitMs: 1_800)));
        Assert.Equal("0..0 #2", Acquired(Fetch("b", waitMs: 400)));
    }

    [Fact]
    public void A_restart_does_not_move_a_group_that_began_at_the_latest_offset()
    {
        Produce();
        Restart();

        Assert.Equal("0..0 #1", Acquired(Fetch("a")));
    }

    [Fact]
    public void An_added_partition_starts_at_its_first_record()
    {
        var growth = new CreatePartitionsRequest { TimeoutMs = 5_000 };
        growth.Topics.Add(new() { Name = "t", Count = 3, Assignments = null });
        Assert.Equal(ErrorCode.None, Ask<CreatePartitionsResponse>(growth, 3).Results[0].ErrorCode);
        _bench.RunForMs(1_000);
        Produce(partition: 2);
        Join("a");
        _bench.RunForMs(1_000);

        Assert.Equal("0..0 #1", Acquired(Fetch("a", partition: 2)));
    }

    [Fact]
    public void A_reset_of_one_partition_does_not_make_the_others_count_as_added()
    {
        DeleteGroup();
        Produce(partition: 0);
        Produce(partition: 1);
        var reset = new AlterShareGroupOffsetsRequest { GroupId = "g" };
        reset.Topics.Add(new() { TopicName = "t", Partitions = [new() { StartOffset = 0 }] });
        Ask<AlterShareGroupOffsetsResponse>(reset, 0);
        Join("a");
        _bench.RunForMs(1_000);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Fetch("a").Responses[0].Partitions[0].ErrorCode);
        Assert.Equal("0..0 #1", Acquired(Fetch("a", partition: 0)));
        Assert.Equal("", Acquired(Fetch("a", partition: 1)));
    }

    [Fact]
    public void Pruning_keeps_the_delivery_counts()
    {
        Produce();
        Fetch("a");
        _bench.RunForMs(2 * Knobs.Usual.SharePruneMs);
        _client = _bench.Connect();
        var earliest = new ListOffsetsRequest
        {
            Topics = [new() { Name = ShareCoordinator.Topic, Partitions = [new() { Timestamp = -2 }] }],
        };

        Assert.True(Ask<ListOffsetsResponse>(earliest, 7).Topics[0].Partitions[0].Offset > 0);
        Restart();
        Assert.Equal("0..0 #2", Acquired(Fetch("a")));
    }

    [Fact]
    public void A_record_that_is_dropped_at_the_delivery_limit_is_reported()
    {
        var reports = Watch();
        Produce();
        for (var count = 1; count <= 5; count++)
        {
            Assert.Empty(reports.Dropped);
            Assert.Equal($"0..0 #{count}", Acquired(Fetch("a")));
            _bench.RunForMs(2_100);
        }

        Assert.Equal([new("g", new("t", 0), 0, 1, 5)], reports.Dropped);
        var warning = Assert.Single(_bench.Status.Troubles);
        Assert.Equal(("records-dropped", "g"), (warning.Kind, warning.Subject));
        Assert.False(warning.IsTold(wantsRepairs: false));    // an earlier release would fail its check
    }

    [Fact]
    public void A_group_that_skips_records_by_default_is_reported()
    {
        var reports = Watch();
        Produce(partition: 1);

        Assert.Equal("", Acquired(Fetch("a", partition: 1)));
        Assert.StartsWith("starts at offset 1 of t-1, and skips", Assert.Single(reports.Notices));
    }

    [Fact]
    public void Lost_state_starts_again_at_the_first_record()
    {
        Produce();
        Ask<DeleteShareGroupStateResponse>(
            new DeleteShareGroupStateRequest
            {
                GroupId = "g",
                Topics = [new() { TopicId = _topic, Partitions = [new()] }],
            },
            0);
        Restart();
        Join("a");
        _bench.RunForMs(1_000);

        Assert.Equal("0..0 #1", Acquired(Fetch("a")));
    }

    [Fact]
    public void A_session_of_a_deleted_group_does_not_change_a_new_group_with_its_id()
    {
        Produce();
        Fetch("a");
        DeleteGroup();
        Join("b");
        _bench.RunForMs(3_000);    // the old lock expires

        Assert.Equal("", Acquired(Fetch("b")));
    }

    [Fact]
    public void A_fetch_waits_for_its_minimum_of_bytes()
    {
        Produce();
        var began = _bench.World.Now;

        Assert.Equal("0..0 #1", Acquired(Fetch("a", waitMs: 700, minBytes: 5_000)));
        Assert.True(_bench.World.Now.MsSince(began) >= 700);
    }

    [Fact]
    public void Fetched_bytes_count_against_the_quota_of_consumers()
    {
        var quota = new AlterClientQuotasRequest { Entries = [new()] };
        quota.Entries[0].Entity.Add(new() { EntityType = "user", EntityName = null });
        quota.Entries[0].Ops.Add(new() { Key = "consumer_byte_rate", Value = 50 });
        Ask<AlterClientQuotasResponse>(quota, 1);
        Produce();

        Assert.True(Fetch("a").ThrottleTimeMs > 0);
    }

    [Fact]
    public void Members_are_spread_evenly_up_to_their_limit_and_sessions_have_a_limit_too()
    {
        string[] members = ["a", "b", "c", "d", "e"];
        Assert.All(members, it => Assert.Equal(ErrorCode.None, Join(it).ErrorCode));
        var assigned = members.SelectMany(it => Join(it).Assignment!.TopicPartitions.Single().Partitions);

        Assert.Equal([0, 0, 0, 1, 1, 1], assigned.Order());
        Assert.Equal(ErrorCode.GroupMaxSizeReached, Join("f").ErrorCode);
        Assert.Equal(ErrorCode.None, Fetch("b").ErrorCode);
        Assert.Equal(ErrorCode.ShareSessionLimitReached, Fetch("c").ErrorCode);
    }

    [Fact]
    public void The_last_member_leaves_no_assignment_pending()
    {
        Ask<ShareGroupHeartbeatResponse>(
            new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = -1 }, 1);

        var told = Ask<ShareGroupDescribeResponse>(new ShareGroupDescribeRequest { GroupIds = ["g"] }, 1);

        Assert.Equal(told.Groups[0].GroupEpoch, told.Groups[0].AssignmentEpoch);
    }

    [Fact]
    public void An_overtaken_write_does_not_raise_the_lag()
    {
        var (table, key) = (new ShareStateTable(9, static (_, _) => { }), new ShareKey("g", _topic, 0));
        table.Initialize(key, stateEpoch: 1, startOffset: 0, wallMs: 0);

        table.Write(key, new(1, 0, 0) { CompleteCount = 5 }, wallMs: 0);
        table.Write(key, new(1, 0, 0) { CompleteCount = 2 }, wallMs: 0);

        Assert.Equal(5, table.Find(key)!.CompleteCount);
    }

    [Fact]
    public void The_feature_level_turns_share_groups_off_and_on()
    {
        SetLevel(0, upgradeType: 2);
        Assert.Contains("share.version=1", Join("a").ErrorMessage);
        Assert.Equal(ErrorCode.UnsupportedVersion, Fetch("a").ErrorCode);

        SetLevel(1, upgradeType: 1);
        Assert.Equal(ErrorCode.None, Join("a").ErrorCode);
    }

    [Theory]
    [InlineData("P1DT2H3M4.5S", 93_784_500)]
    [InlineData("pt0s", 0)]
    [InlineData("PT0,5S", 500)]
    [InlineData("+PT1H-5M", 3_300_000)]
    [InlineData("-PT-1.S", 1_000)]
    [InlineData("P99999999999999999999999999999999D", long.MaxValue)]
    public void A_duration_is_read(string text, long ms)
    {
        Assert.Null(ValueFormats.Problem("share.auto.offset.reset", $"by_duration:{text}"));
        Assert.Equal(ms, ShareSettings.AgeMs($"by_duration:{text}"));
    }

    private static string Acquired(ShareFetchResponse response) => string.Join(
        ' ',
        response.Responses.Single().Partitions.Single().AcquiredRecords
            .Select(static it => $"{it.FirstOffset}..{it.LastOffset} #{it.DeliveryCount}"));

    private Reports Watch()
    {
        var reports = new Reports();
        _bench.World.Trace.AddOracle(reports);
        return reports;
    }

    private void SetLevel(short level, sbyte upgradeType)
    {
        var request = new UpdateFeaturesRequest();
        request.FeatureUpdates.Add(
            new() { Feature = "share.version", MaxVersionLevel = level, UpgradeType = upgradeType });
        Ask<UpdateFeaturesResponse>(request, 1);
        _bench.RunForMs(100);
    }

    private void Restart()
    {
        _bench.Restart();
        _bench.RunForMs(1_000);
        _client = _bench.Connect();
    }

    private void DeleteGroup()
    {
        Ask<ShareGroupHeartbeatResponse>(
            new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = -1 }, 1);
        Ask<DeleteGroupsResponse>(new DeleteGroupsRequest { GroupsNames = ["g"] }, 2);
    }

    private void Produce(int partition = 0) =>
        Ask<ProduceResponse>(_bench.Produce("t", new string('v', 1_000), partition: partition), 9);

    private ShareGroupHeartbeatResponse Join(string member) => Ask<ShareGroupHeartbeatResponse>(
        new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = member, SubscribedTopicNames = ["t"] }, 1);

    private ShareFetchResponse Fetch(string member, int waitMs = 500, int minBytes = 1, int partition = 0) =>
        Ask<ShareFetchResponse>(
            new ShareFetchRequest
            {
                GroupId = "g",
                MemberId = member,
                MaxWaitMs = waitMs,
                MinBytes = minBytes,
                MaxRecords = 10,
                Topics = [new() { TopicId = _topic, Partitions = [new() { PartitionIndex = partition }] }],
            },
            2);

    private T Ask<T>(IRequest request, short version)
        where T : class, IResponse<T> => _bench.Ask<T>(_client, request, version);

    private sealed class Reports : IOracle
    {
        public List<ShareRecordsDropped> Dropped { get; } = [];

        public List<string> Notices { get; } = [];

        public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
        {
            Dropped.AddRange(happened is ShareRecordsDropped dropped ? [dropped] : []);
            Notices.AddRange(happened is ShareNoticeGiven notice ? [notice.Words] : []);
        }
    }
}
