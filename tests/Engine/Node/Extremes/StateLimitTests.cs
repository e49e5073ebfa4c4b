using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Extremes;

/// <summary>Tests the limits of the state that clients leave on a node, and of searches in it.</summary>
public sealed class StateLimitTests
{
    private readonly NodeBench _bench = new(
        1,
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS",
        "offsets.topic.num.partitions=1");

    [Fact]
    public void Full_metadata_refuses_additions_until_something_is_deleted()
    {
        _bench.WithHeap(mebibytes: 16);
        Assert.Equal(ErrorCode.None, CreateAcls("a", 3_000).ErrorCode);

        Assert.Contains("would exceed 524288 bytes", CreateAcls("b", 3_000).ErrorMessage);
        Assert.Equal(3_000, DeleteAcls(Filter(null)).Single().MatchingAcls.Count);
        Assert.Equal(ErrorCode.None, CreateAcls("b", 3_000).ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_broker_gets_no_more_replicas_than_fit_its_heap(bool isTrial)
    {
        _bench.WithHeap(mebibytes: 16);
        var creation = NodeBench.Creation("t", 683);
        creation.ValidateOnly = isTrial;

        var refused = Ask<CreateTopicsResponse>(creation, 7).Topics[0];

        Assert.Equal(ErrorCode.PolicyViolation, refused.ErrorCode);
        Assert.StartsWith("broker 1 would have 683 replicas, more than 682", refused.ErrorMessage);
        _bench.CreateTopic(_bench.Connect(), "t");
    }

    /// <summary>Reading all ACLs for each filter would exceed the limit of comparisons.</summary>
    [LongFact]
    public void Exact_filters_delete_all_their_ACLs_and_broad_ones_have_a_limit()
    {
        CreateAcls("t", 10_000);
        var broad = Filter(null);
        broad.ResourceTypeFilter = 3;

        var refused = DeleteAcls([.. Enumerable.Repeat(broad, 4_000)])[^1];
        Assert.Contains("30000000 comparisons", refused.ErrorMessage);
        var exact = DeleteAcls([.. Enumerable.Range(0, 4_000).Select(static index => Filter($"t{index}"))]);
        Assert.All(exact, static result => Assert.Single(result.MatchingAcls));
    }

    [Fact]
    public void A_long_group_id_limits_the_number_of_its_offsets()
    {
        _bench.WithHeap(mebibytes: 16);
        StartCoordinator();
        var group = new string('g', 30_000);

        Assert.Equal(ErrorCode.None, Commit(group, 0, 1, 2, 3));
        Assert.Equal(ErrorCode.InvalidCommitOffsetSize, Commit(group, 4, 5, 6, 7));
        Assert.Equal(ErrorCode.None, Commit(group, 0, 1, 2, 3));
    }

    /// <summary>Thirteen such subscriptions fill the share of a group.</summary>
    [Theory]
    [InlineData(false, true, ErrorCode.None)]
    [InlineData(true, true, ErrorCode.None)]
    [InlineData(false, false, ErrorCode.GroupMaxSizeReached)]
    [InlineData(true, false, ErrorCode.GroupMaxSizeReached)]
    public void Members_share_the_names_of_their_topics(bool isShareGroup, bool areEqual, ErrorCode last)
    {
        _bench.WithHeap(mebibytes: 16);
        StartCoordinator();

        Assert.Equal(last, Enumerable.Range(0, 20).Select(Join).ToList()[^1]);

        ErrorCode Join(int member)
        {
            var topics = Enumerable.Range(areEqual ? 0 : 100 * member, 100).Select(it => $"{it:D200}");
            var share = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = $"m{member}" };
            var consumer = new ConsumerGroupHeartbeatRequest { GroupId = "g", MemberId = $"m{member}" };
            (consumer.RebalanceTimeoutMs, consumer.TopicPartitions) = (1_000, []);
            share.SubscribedTopicNames = consumer.SubscribedTopicNames = [.. topics];
            return isShareGroup
                ? Ask<ShareGroupHeartbeatResponse>(share, 1).ErrorCode
                : Ask<ConsumerGroupHeartbeatResponse>(consumer, 1).ErrorCode;
        }
    }

    [Fact]
    public void A_filling_heap_refuses_new_groups_and_then_new_offsets_but_never_a_known_offset()
    {
        StartCoordinator();
        Assert.Equal(ErrorCode.None, Commit("old", 0));

        _bench.Machine.Pressure = MemoryPressure.High;
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit("new", 0));
        Assert.Equal(ErrorCode.None, Commit("old", 1));
        _bench.Machine.Pressure = MemoryPressure.Critical;
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit("old", 2));
        Assert.Equal(ErrorCode.None, Commit("old", 1));
    }

    [Fact]
    public void A_full_node_names_the_offsets_as_the_cause_and_forgets_none()
    {
        _bench.WithHeap(mebibytes: 16);
        StartCoordinator();
        var groups = Enumerable.Range(0, 40).Select(static it => $"{it:D20000}").ToList();
        Assert.All(groups, group => Assert.Equal(ErrorCode.None, Commit(group, 0)));
        Assert.Empty(_bench.Status.Troubles);

        _bench.Machine.Pressure = MemoryPressure.High;
        _bench.RunForMs(20_000);    // no refusal is needed for the report

        var trouble = Assert.Single(_bench.Status.Troubles);
        Assert.Equal("clients-refused", trouble.Kind);
        Assert.EndsWith("the largest part is the committed offsets of groups", trouble.Words);
        Assert.Equal(groups.Count, _bench.Status.Groups.Count);
        _bench.Machine.Pressure = MemoryPressure.None;
        Assert.Equal(ErrorCode.None, Commit("new", 0));
        Assert.Empty(_bench.Status.Troubles);
    }

    [Fact]
    public void Only_repeated_refusals_are_a_trouble_and_only_while_they_go_on()
    {
        _bench.WithHeap(mebibytes: 16);
        for (var i = 0; i < RepeatedRefusals.CountMin; i++)
        {
            Assert.Empty(_bench.Status.Troubles);
            Ask<CreateTopicsResponse>(NodeBench.Creation("t", 683), 7);
        }

        Assert.StartsWith("Broker 1 would have 683 replicas", Assert.Single(_bench.Status.Troubles).Fix);
        _bench.RunForMs(RepeatedRefusals.KeptMs);
        Assert.Empty(_bench.Status.Troubles);
    }

    [Fact]
    public void A_pattern_that_takes_too_long_for_the_existing_topics_is_refused()
    {
        var client = _bench.Connect();
        for (var index = 0; index < 40; index++)
        {
            _bench.CreateTopic(client, $"{index:D240}");
        }
        var join = new ConsumerGroupHeartbeatRequest
        {
            GroupId = "g",
            MemberId = "m",
            RebalanceTimeoutMs = 1_000,
            TopicPartitions = [],
            SubscribedTopicRegex = "(.*.*){1000}",
        };

        Assert.Contains("30000000 steps", Ask<ConsumerGroupHeartbeatResponse>(join, 1).ErrorMessage);
    }

    private static DeleteAclsRequestFilter Filter(string? topic) => new()
    {
        ResourceTypeFilter = 2,
        ResourceNameFilter = topic,
        PrincipalFilter = "User:a",
        HostFilter = null,
        Operation = 1,
        PermissionType = 1,
    };

    private CreateAclsResponseAclCreationResult CreateAcls(string prefix, int count)
    {
        var acls = Enumerable.Range(0, count).Select(index => new CreateAclsRequestAclCreation
        {
            ResourceType = 2,
            ResourceName = $"{prefix}{index}",
            Principal = "User:a",
            Host = "*",
            Operation = 3,
            PermissionType = 3,
        });
        return Ask<CreateAclsResponse>(new CreateAclsRequest { Creations = [.. acls] }, 3).Results[0];
    }

    private DeleteAclsResponseFilterResult[] DeleteAcls(params DeleteAclsRequestFilter[] filters) =>
        [.. Ask<DeleteAclsResponse>(new DeleteAclsRequest { Filters = [.. filters] }, 3).FilterResults];

    private void StartCoordinator()
    {
        _bench.CreateTopic(_bench.Connect(), "t", partitions: 8);
        Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "g" }, 3);
        _bench.RunForMs(1_000);
    }

    private ErrorCode Commit(string group, params int[] partitions)
    {
        var commit = new OffsetCommitRequest { GroupId = group, Topics = [new() { Name = "t" }] };
        commit.Topics[0].Partitions.AddRange(
            partitions.Select(static index => new OffsetCommitRequestPartition { PartitionIndex = index }));
        return Ask<OffsetCommitResponse>(commit, 8).Topics[0].Partitions[0].ErrorCode;
    }

    private T Ask<T>(IRequest request, short version)
        where T : class, IResponse<T> => _bench.Ask<T>(_bench.Connect(), request, version);
}
