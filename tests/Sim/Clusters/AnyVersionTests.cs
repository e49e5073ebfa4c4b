using System.Linq;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// Tests that no node crashes on requests of any version, valid or not, sent through any node.
/// </summary>
public sealed class AnyVersionTests
{
    private const int BrokerPort = 9092;
    private const int ControllerPort = 9093;
    private const string Metadata = "__cluster_metadata";

    private readonly ClusterBench _bench = new(seed: 3, count: 3);

    /// <summary>Old versions have fields that the newest lacks.</summary>
    [Fact]
    public void Topics_are_deleted_by_name_through_any_broker()
    {
        foreach (var node in _bench.Ids)
        {
            _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 1)], 5_000));
            var deletion = new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 5_000 };
            var deleted = _bench.Ask<DeleteTopicsResponse>(node, BrokerPort, deletion, version: 5);
            Assert.Equal("t", deleted!.Responses.Single().Name);
            _bench.World.RunForMs(1_000);
            Assert.All(_bench.Ids, one => Assert.Null(_bench.Node(one).Metadata.Image.Topic("t")));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Features_are_asked_for_in_any_version(short version)
    {
        var update = new UpdateFeaturesRequestFeatureUpdateKey
        {
            Feature = "group.version",
            AllowDowngrade = version == 0,
        };
        foreach (var node in _bench.Ids)
        {
            var request = new UpdateFeaturesRequest { FeatureUpdates = [update], TimeoutMs = 1_000 };
            Assert.NotNull(_bench.Ask<UpdateFeaturesResponse>(node, BrokerPort, request, version));
        }
        Assert.Null(_bench.World.Violation);
    }

    [Fact]
    public void The_quorum_is_described_in_any_version_with_all_its_voters()
    {
        var dead = _bench.Ids.First(node => node != _bench.Controller);
        var asked = _bench.Ids.First(node => node != dead);
        _bench.Crash(dead, Testbed.Sim.CrashKind.PowerCut);
        for (short version = 0; version <= 2; version++)
        {
            var topic = new DescribeQuorumRequestTopicData
            {
                TopicName = Metadata,
                Partitions = [new DescribeQuorumRequestPartitionData()],
            };
            var told = _bench.Ask<DescribeQuorumResponse>(
                asked, BrokerPort, new DescribeQuorumRequest { Topics = [topic] }, version);
            Assert.Equal(3, told!.Topics[0].Partitions[0].CurrentVoters.Count);
        }
    }

    /// <summary>An epoch near the maximum value would otherwise stay on disk permanently.</summary>
    [Fact]
    public void What_no_controller_would_say_is_refused()
    {
        var leader = _bench.Controller;
        var other = _bench.Ids.First(node => node != leader);
        var epoch = _bench.Node(other).Metadata.Epoch.Value;
        var begin = new BeginQuorumEpochRequestPartitionData { LeaderId = other.Value, LeaderEpoch = epoch };
        _ = _bench.Ask<BeginQuorumEpochResponse>(leader, ControllerPort, new BeginQuorumEpochRequest
        {
            ClusterId = "three",
            Topics = [new BeginQuorumEpochRequestTopicData { TopicName = Metadata, Partitions = [begin] }],
        }, version: 1);
        var vote = new VoteRequestPartitionData { ReplicaEpoch = int.MaxValue, ReplicaId = other.Value };
        _ = _bench.Ask<VoteResponse>(leader, ControllerPort, new VoteRequest
        {
            ClusterId = "three",
            Topics = [new VoteRequestTopicData { TopicName = Metadata, Partitions = [vote] }],
        }, version: 2);
        byte[] createTopics99 = [0, 19, 0, 99, 0, 0, 0, 0, 255, 255, 0];
        var unknown = new EnvelopeRequest { RequestData = createTopics99, RequestPrincipal = null };
        var refused = _bench.Ask<EnvelopeResponse>(leader, ControllerPort, unknown, version: 0);
        Assert.Equal(ErrorCode.InvalidRequest, refused!.ErrorCode);
        _bench.World.RunForMs(5_000);
        Assert.Null(_bench.World.Violation);
        Assert.InRange(_bench.Node(other).Metadata.Epoch.Value, epoch, epoch + 2);
    }
}
