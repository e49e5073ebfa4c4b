using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>A small change allocates about as much beside much state as beside little.</summary>
public sealed class GrowthTests
{
    private const int Few = 100;
    private const int Many = 3_000;

    private readonly NodeBench _bench = new(
        1,
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true",
        "offsets.topic.replication.factor=1",
        "offsets.topic.num.partitions=1",
        "metadata.log.max.record.bytes.between.snapshots=100000000");

    private RawClient Client => field ??= _bench.Connect();

    [Fact]
    public void One_ACL_costs_the_same_beside_many() => AssertLevel(
        numbers => Allow([.. numbers.Select(static it => $"topic-{it}")]),
        name =>
        {
            Allow([name]);
            DeleteAclsRequestFilter filter = new()
            {
                ResourceTypeFilter = (sbyte)AclResource.Topic,
                ResourceNameFilter = name,
                PatternTypeFilter = (sbyte)AclPattern.Literal,
                PrincipalFilter = null,
                HostFilter = null,
                Operation = (sbyte)AclOperation.Any,
                PermissionType = (sbyte)AclPermission.Any,
            };
            var deleted =
                _bench.Ask<DeleteAclsResponse>(Client, new DeleteAclsRequest { Filters = [filter] }, 2);
            Assert.Single(deleted.FilterResults[0].MatchingAcls);
        });

    [Fact]
    public void A_topic_costs_the_same_beside_many_groups_of_another_topic()
    {
        _bench.CreateTopic(Client, "read");
        _bench.Ask<FindCoordinatorResponse>(Client, new FindCoordinatorRequest { Key = "g" }, 3);
        _bench.RunForMs(1_000);

        AssertLevel(
            numbers => numbers.ToList().ForEach(AddGroups),
            name =>
            {
                _bench.CreateTopic(Client, name);
                _bench.Ask<DeleteTopicsResponse>(Client, NodeBench.Deletion(name), 6);
            });
    }

    [Fact]
    public void A_broker_setting_that_no_topic_inherits_costs_the_same_beside_many_topics()
    {
        var limit = 1_000;

        AssertLevel(AddTopics, _ => Assert.Equal(
            ErrorCode.None, _bench.Alter(ConfigResourceType.Broker, "", $"max.connections={limit++}")));
    }

    [Fact]
    public void Listing_no_reassignments_costs_the_same_beside_many_topics() => AssertLevel(
        AddTopics,
        _ =>
        {
            var request = new ListPartitionReassignmentsRequest { Topics = null };
            var listed = _bench.Ask<ListPartitionReassignmentsResponse>(Client, request, 0);
            Assert.Equal((ErrorCode.None, 0), (listed.ErrorCode, listed.Topics.Count));
        });

    private static void AssertLevel(Action<IEnumerable<int>> grow, Action<string> change)
    {
        grow(Enumerable.Range(0, Few));
        var fewBytes = LeastBytes("few");
        grow(Enumerable.Range(Few, Many - Few));

        Assert.InRange(LeastBytes("many"), 1, fewBytes * 3 / 2);

        // Periodic work may fall into one of the changes.
        long LeastBytes(string name) => Enumerable.Range(0, 3).Min(round =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            change($"{name}-{round}");
            return GC.GetAllocatedBytesForCurrentThread() - before;
        });
    }

    private void Allow(List<string> topics)
    {
        var creations = topics.ConvertAll(static topic => new CreateAclsRequestAclCreation
        {
            ResourceType = (sbyte)AclResource.Topic,
            ResourceName = topic,
            ResourcePatternType = (sbyte)AclPattern.Literal,
            Principal = "User:ann",
            Host = "*",
            Operation = (sbyte)AclOperation.Read,
            PermissionType = (sbyte)AclPermission.Allow,
        });
        var response =
            _bench.Ask<CreateAclsResponse>(Client, new CreateAclsRequest { Creations = creations }, 2);
        Assert.All(response.Results, static it => Assert.Equal(ErrorCode.None, it.ErrorCode));
    }

    /// <summary>Adds a topic for every fifth number.</summary>
    private void AddTopics(IEnumerable<int> numbers)
    {
        foreach (var number in numbers.Where(static it => it % 5 == 0))
        {
            _bench.CreateTopic(Client, $"topic-{number}");
        }
    }

    /// <summary>Adds a group with a member, and one with an offset.</summary>
    private void AddGroups(int number)
    {
        var join = new ConsumerGroupHeartbeatRequest
        {
            GroupId = $"members-{number}",
            MemberId = "m",
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = ["read"],
            TopicPartitions = [],
        };
        var commit = new OffsetCommitRequest
        {
            GroupId = $"offsets-{number}",
            Topics = [new() { Name = "read", Partitions = [new()] }],
        };
        Assert.Equal(ErrorCode.None, _bench.Ask<ConsumerGroupHeartbeatResponse>(Client, join, 1).ErrorCode);
        var committed = _bench.Ask<OffsetCommitResponse>(Client, commit, 8).Topics[0].Partitions[0];
        Assert.Equal(ErrorCode.None, committed.ErrorCode);
    }
}
