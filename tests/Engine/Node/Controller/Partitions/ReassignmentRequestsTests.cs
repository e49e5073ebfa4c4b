using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class ReassignmentRequestsTests
{
    private readonly ControllerBench _bench = new(brokers: 5);

    public ReassignmentRequestsTests() => _bench.Create("t", [1, 2]);

    [Fact]
    public void Replicas_are_added_first_and_the_old_ones_go_when_all_new_ones_are_in_sync()
    {
        Reassign(3, 4);
        Assert.Equal("replicas 3,4,1,2 adding 3,4 removing 1,2", Assignment());
        Assert.Equal("1 isr 1,2", _bench.State());

        _bench.AlterIsr([1, 2, 3]);
        Assert.Equal("replicas 3,4,1,2 adding 3,4 removing 1,2", Assignment());

        Assert.Equal(ErrorCode.NewLeaderElected, _bench.AlterIsr([1, 2, 3, 4]));
        Assert.Equal("replicas 3,4 adding  removing ", Assignment());
        Assert.Equal("3 isr 3,4", _bench.State());
    }

    /// <summary>KAFKA-15665: a replica that stays counts as well.</summary>
    [Fact]
    public void It_waits_for_replicas_that_stay_and_are_out_of_sync()
    {
        _bench.AlterIsr([1]);
        Reassign(2, 3);

        _bench.AlterIsr([1, 3]);
        Assert.Equal("replicas 2,3,1 adding 3 removing 1", Assignment());

        _bench.AlterIsr([1, 3, 2]);
        Assert.Equal("replicas 2,3 adding  removing ", Assignment());
    }

    [Fact]
    public void Cancelling_goes_back_to_where_it_began()
    {
        Reassign(3, 4);
        _bench.AlterIsr([1, 2, 3]);

        Assert.Equal(ErrorCode.None, Reassign(null));

        Assert.Equal("replicas 1,2 adding  removing ", Assignment());
        Assert.Equal("1 isr 1,2", _bench.State());
        Assert.Equal(ErrorCode.NoReassignmentInProgress, Reassign(null));
    }

    [Fact]
    public void Another_reassignment_takes_its_place()
    {
        Reassign(3, 4);
        _bench.AlterIsr([1, 2, 3, ]);

        Reassign(3, 5);
        Assert.Equal("replicas 3,5,1,2 adding 3,5 removing 1,2", Assignment());
        Assert.Equal("1 isr 1,2,3", _bench.State());

        Reassign(null);
        Assert.Equal("replicas 1,2 adding  removing ", Assignment());
    }

    [Fact]
    public void Another_order_of_replicas_needs_no_waiting()
    {
        Reassign(2, 1);

        Assert.Equal("replicas 2,1 adding  removing ", Assignment());
    }

    [Fact]
    public void It_is_not_cancelled_when_only_new_replicas_are_in_sync()
    {
        Reassign(3, 4);
        _bench.AlterIsr([1, 2, 3]);
        _bench.Kill(1);
        _bench.AlterIsr([2, 3]);
        _bench.Kill(2);
        Assert.Equal("3 isr 3", _bench.State());

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
        Assert.Equal("replicas 3,4,1,2 adding 3,4 removing 1,2", Assignment());
    }

    [Fact]
    public void It_is_not_cancelled_until_a_remaining_replica_has_contacted_the_new_controller()
    {
        Reassign(3, 4);
        _bench.AlterIsr([1, 2, 3]);
        _bench.ChangeController();
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));

        _bench.Beat(2);
        Assert.Equal(ErrorCode.None, Reassign(null));
    }

    [Fact]
    public void An_eligible_replica_succeeds_a_removed_last_leader()
    {
        var offline = _bench.Partition() with
        {
            Leader = Testbed.Foundation.NodeId.None, Isr = [], Elr = [2], LastKnownElr = [3],
        };
        var rules = new PartitionRules(Able: [], MinInSyncReplicas: 2, HasElr: true, ElectionKind.Clean);
        Assert.Equal([2], PartitionTransition.Next(offline, offline, rules).LastKnownElr);
    }

    [Theory]
    [InlineData(1, 9)]
    [InlineData(1, 1)]
    public void Targets_are_known_brokers_each_named_once(int first, int second) =>
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(first, second));

    [Fact]
    public void Another_number_of_replicas_can_be_ruled_out()
    {
        var request = Request([1, 2, 3], mayChange: false);

        var response = _bench.Decide(draft => ReassignmentRequests.Respond(draft, request));

        Assert.Equal(ErrorCode.InvalidReplicationFactor, response.Responses[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public void What_is_under_way_is_listed()
    {
        _bench.Create("u", [1]);
        Reassign(3, 4);

        var listed = ReassignmentListing.Respond(
            _bench.Image, new ListPartitionReassignmentsRequest { Topics = null });

        var partition = Assert.Single(Assert.Single(listed.Topics).Partitions);
        Assert.Equal([3, 4], partition.AddingReplicas);
        Assert.Equal([1, 2], partition.RemovingReplicas);
    }

    private ErrorCode Reassign(params int[]? replicas) =>
        _bench.Decide(draft => ReassignmentRequests.Respond(draft, Request(replicas, mayChange: true)))
            .Responses[0].Partitions[0].ErrorCode;

    private static AlterPartitionReassignmentsRequest Request(int[]? replicas, bool mayChange) => new()
    {
        AllowReplicationFactorChange = mayChange,
        Topics =
        [
            new AlterPartitionReassignmentsRequestReassignableTopic
            {
                Name = "t",
                Partitions =
                [
                    new AlterPartitionReassignmentsRequestReassignablePartition
                    {
                        Replicas = replicas?.ToList(),
                    },
                ],
            },
        ],
    };

    private string Assignment()
    {
        var partition = _bench.Partition();
        return $"replicas {string.Join(',', partition.Replicas)} adding "
            + $"{string.Join(',', partition.AddingReplicas)} removing "
            + string.Join(',', partition.RemovingReplicas);
    }
}
