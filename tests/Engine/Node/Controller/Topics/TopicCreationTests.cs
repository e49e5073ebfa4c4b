using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Topics and partitions on several brokers, some of which may not be there.</summary>
public sealed class TopicCreationTests
{
    private readonly ControllerBench _bench = new(brokers: 3);

    [Fact]
    public void All_replicas_of_a_new_partition_are_in_sync_and_the_first_leads()
    {
        _bench.Create("t", [2, 1, 3], [3, 2, 1]);

        Assert.Equal("2 isr 2,1,3", _bench.State());
        Assert.Equal("3 isr 3,2,1", _bench.State(index: 1));
    }

    [Fact]
    public void Who_is_not_there_is_not_in_sync_and_does_not_lead()
    {
        _bench.Kill(1);

        _bench.Create("t", [1, 2, 3]);

        Assert.Equal("2 isr 2,3", _bench.State());
        Assert.Equal([1, 2, 3], _bench.Partition().Replicas);
    }

    /// <summary>As during an upgrade, broker by broker.</summary>
    [Fact]
    public void A_broker_that_has_stopped_gets_replicas_for_when_it_is_back()
    {
        Assert.True(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);
        var wish = new CreateTopicsRequestCreatableTopic
        {
            Name = "t",
            NumPartitions = 1,
            ReplicationFactor = 3,
        };

        var plan = _bench.Decide(draft => TopicCreation.Make(draft, wish, _bench.NextId()));

        Assert.Null(plan.Error);
        Assert.Equal([2, 3], _bench.Partition().Isr.Order());
        Assert.Equal(3, _bench.Partition().Replicas.Count);
    }

    [Fact]
    public void Nobody_is_there_to_lead()
    {
        _bench.Kill(1, 2);

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Plan([1, 2]).Error?.Code);
        Assert.Equal(ErrorCode.None, Plan([1, 3]).Error?.Code ?? ErrorCode.None);
    }

    [Fact]
    public void More_replicas_than_brokers_cannot_be() => Assert.Equal(
        ErrorCode.InvalidReplicationFactor,
        TopicCreation.Plan(_bench.Image, new TopicDefaults(1, 4), new CreateTopicsRequestCreatableTopic
        {
            Name = "t",
            NumPartitions = -1,
            ReplicationFactor = -1,
        }).Error?.Code);

    [Fact]
    public void New_partitions_have_as_many_replicas_as_the_others_were_meant_to_have()
    {
        _bench.Create("t", [1, 2]);
        var move = new AlterPartitionReassignmentsRequest
        {
            Topics =
            [
                new AlterPartitionReassignmentsRequestReassignableTopic
                {
                    Name = "t",
                    Partitions =
                    [
                        new AlterPartitionReassignmentsRequestReassignablePartition { Replicas = [2, 3] },
                    ],
                },
            ],
        };
        _bench.Decide(draft => ReassignmentRequests.Respond(draft, move));
        Assert.Equal(3, _bench.Partition().Replicas.Count);

        var wish = new CreatePartitionsRequestTopic { Name = "t", Count = 3, Assignments = null };
        var plan = _bench.Decide(draft => PartitionGrowth.Make(draft, new PartitionAllowance(), wish));

        Assert.Equal([2, 2], plan.Assignment.Select(static replicas => replicas.Count));
    }

    [Fact]
    public void A_deleted_topic_takes_its_settings_along()
    {
        _bench.Create("t", [1]);
        var id = _bench.Image.Topic("t")!.Id;
        _bench.Decide(draft =>
        {
            draft.Add(new ConfigRecord
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = "t",
                Name = "retention.ms",
                Value = "5",
            });
            draft.Add(new RemoveTopicRecord { TopicId = id });
            return true;
        });

        Assert.Null(_bench.Image.Topic("t"));
        Assert.Null(_bench.Image.Topic(id));
        Assert.DoesNotContain(_bench.Image.AllConfigs, static row => row.Key.Name == "t");
    }

    private TopicCreationPlan Plan(params int[] replicas) =>
        TopicCreation.Plan(_bench.Image, new TopicDefaults(1, 1), new CreateTopicsRequestCreatableTopic
        {
            Name = "t",
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new CreateTopicsRequestCreatableReplicaAssignment { BrokerIds = [.. replicas] }],
        });
}
