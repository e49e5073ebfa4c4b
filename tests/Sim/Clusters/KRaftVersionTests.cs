using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Voters of the settings become voters by the log, and can change then (KIP-853).</summary>
public sealed class KRaftVersionTests
{
    private const int BrokerPort = 9092;
    private const string Feature = "kraft.version";

    private readonly ClusterBench _bench = new(seed: 4, count: 3);

    [Fact]
    public void Voters_can_be_removed_once_the_version_is_raised_and_after_every_power_cut()
    {
        var leaving = _bench.Ids.First(node => node != _bench.Controller);
        Assert.Equal(ErrorCode.UnsupportedVersion, Remove(leaving));
        Assert.Equal(0, LevelAt(leaving));

        Assert.Equal(ErrorCode.None, Raise());
        Assert.Equal(ErrorCode.None, Raise());
        _bench.Until(() => _bench.Ids.All(node => LevelAt(node) == 1));
        foreach (var node in _bench.Ids)
        {
            _bench.Crash(node, CrashKind.PowerCut);
        }
        foreach (var node in _bench.Ids)
        {
            _bench.World.Restart(node);
        }
        _bench.Until(() => _bench.IsReady && _bench.Controller != NodeId.None);

        leaving = _bench.Ids.First(node => node != _bench.Controller);
        Assert.Equal(ErrorCode.None, Remove(leaving));
        Assert.Equal(2, Quorum().CurrentVoters.Count);
    }

    [Fact]
    public void A_voter_that_is_away_when_the_version_is_raised_is_listed_with_its_directory()
    {
        var away = _bench.Ids.Last(node => node != _bench.Controller);
        _bench.Crash(away, CrashKind.Process);
        Assert.Equal(ErrorCode.None, Raise());
        Assert.Equal(3, Quorum().CurrentVoters.Count);
        Assert.DoesNotContain(Quorum().CurrentVoters, static voter => voter.ReplicaDirectoryId.IsZero);
    }

    [Fact]
    public void A_request_for_version_0_keeps_the_voters_static()
    {
        Assert.Equal(ErrorCode.None, Raise(level: 0));
        _bench.World.RunForMs(1_000);

        Assert.Equal(0, LevelAt(_bench.Controller));
    }

    private ErrorCode Raise(short level = 1)
    {
        var update = new UpdateFeaturesRequestFeatureUpdateKey { Feature = Feature, MaxVersionLevel = level };
        var request = new UpdateFeaturesRequest { FeatureUpdates = [update], TimeoutMs = 5_000 };
        return _bench.Ask<UpdateFeaturesResponse>(_bench.Ids[0], BrokerPort, request, version: 2)!.ErrorCode;
    }

    private int LevelAt(NodeId node)
    {
        var request = new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" };
        var told = _bench.Ask<ApiVersionsResponse>(node, BrokerPort, request, version: 3)!;
        return told.FinalizedFeatures.Find(static one => one.Name == Feature)?.MaxVersionLevel ?? 0;
    }

    private ErrorCode Remove(NodeId node)
    {
        var voter = Quorum().CurrentVoters.First(voter => voter.ReplicaId == node.Value);
        return _bench.Ask<RemoveRaftVoterResponse>(_bench.Ids[0], BrokerPort, new RemoveRaftVoterRequest
        {
            ClusterId = "three",
            VoterId = node.Value,
            VoterDirectoryId = voter.ReplicaDirectoryId,
        }, version: 0)!.ErrorCode;
    }

    private DescribeQuorumResponsePartitionData Quorum()
    {
        var topic = new DescribeQuorumRequestTopicData
        {
            TopicName = "__cluster_metadata",
            Partitions = [new DescribeQuorumRequestPartitionData()],
        };
        var request = new DescribeQuorumRequest { Topics = [topic] };
        return _bench.Ask<DescribeQuorumResponse>(_bench.Ids[0], BrokerPort, request, version: 2)!
            .Topics[0].Partitions[0];
    }
}
