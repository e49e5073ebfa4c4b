using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class DirectoryAssignmentTests
{
    private readonly ControllerBench _bench = new(brokers: 3);

    public DirectoryAssignmentTests() => _bench.Create("t", [1, 2]);

    [Fact]
    public void A_broker_says_where_its_replica_is()
    {
        var directory = _bench.Image.Broker(new NodeId(1))!.Directories[0];

        Assert.Equal(ErrorCode.None, Assign(1, directory));
        Assert.Equal("1 isr 1,2", _bench.State());
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Assign(3, directory));
    }

    [Fact]
    public void A_replica_in_a_directory_that_has_failed_takes_no_part()
    {
        Assert.Equal(ErrorCode.None, Assign(1, new Uuid(5, 5)));

        Assert.Equal(new Uuid(5, 5), _bench.Partition().DirectoryOf(1));
        Assert.Equal("2 isr 2", _bench.State());
    }

    /// <summary>
    /// The replica must be copied again. In the ELR it would be trusted with records that it lacks.
    /// </summary>
    [Fact]
    public void A_lost_replica_is_eligible_only_while_nobody_leads()
    {
        var bench = new ControllerBench(brokers: 2, minInSync: 2);
        bench.Create("t", [1, 2]);

        Assert.Equal(ErrorCode.None, Assign(bench, 1, DirectoryIds.Lost));
        Assert.Equal("2 isr 2", bench.State());
        Assert.Equal(ErrorCode.None, Assign(bench, 2, DirectoryIds.Lost));
        Assert.Equal("-1 isr  elr 2 last 2", bench.State());
        Assert.Equal(ErrorCode.None, Assign(bench, 2, bench.Image.Broker(new NodeId(2))!.Directories[0]));
        Assert.Equal("2 isr 2", bench.State());
    }

    private ErrorCode Assign(int broker, Uuid directory) => Assign(_bench, broker, directory);

    private static ErrorCode Assign(ControllerBench bench, int broker, Uuid directory)
    {
        var request = new AssignReplicasToDirsRequest
        {
            BrokerId = broker,
            BrokerEpoch = bench.Image.Broker(new NodeId(broker))!.Epoch,
            Directories =
            [
                new AssignReplicasToDirsRequestDirectoryData
                {
                    Id = directory,
                    Topics =
                    [
                        new AssignReplicasToDirsRequestTopicData
                        {
                            TopicId = bench.Image.Topic("t")!.Id,
                            Partitions = [new AssignReplicasToDirsRequestPartitionData()],
                        },
                    ],
                },
            ],
        };
        var response = bench.Decide(draft => DirectoryAssignment.Respond(draft, request));
        return response.Directories[0].Topics[0].Partitions[0].ErrorCode;
    }
}
