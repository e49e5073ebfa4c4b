using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise K13: controllers reject messages meant for another cluster or directory. This workload
/// sends Vote requests with a far higher epoch and either a wrong cluster id or a wrong voter directory id.
/// </summary>
internal sealed class ForeignVoterProgram(
    ClientContext client,
    StrangerPlan plan,
    IReadOnlyList<NodeId> controllers,
    IReadOnlyList<NetworkAddress> addresses)
{
    private const int TimeoutMs = 2_000;
    private const int EpochsAhead = 1_000;
    private const int OwnId = 999;

    private static readonly Uuid Nowhere = new(9, 9);

    private readonly List<BrokerConnection> _connections =
    [
        .. addresses.Select(address =>
            new BrokerConnection(client.Shard, address, client.Cluster.Options.Connections)),
    ];

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        while (client.Expected.IsWorkTime)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            var index = random.Below(controllers.Count);
            await Ask(_connections[index], NewRequest(controllers[index], random.Chance(1, 2)));
        }
        _connections.ForEach(static connection => connection.Close());
    }

    private static VoteRequest NewRequest(NodeId voter, bool isOfCluster) => new()
    {
        ClusterId = isOfCluster ? NodeProperties.ClusterId : "of-another-cluster",
        VoterId = voter.Value,
        Topics =
        [
            new VoteRequestTopicData
            {
                TopicName = MetadataQuorum.Topic,
                Partitions =
                [
                    new VoteRequestPartitionData
                    {
                        ReplicaId = OwnId,
                        ReplicaEpoch = EpochsAhead,
                        ReplicaDirectoryId = Nowhere,
                        VoterDirectoryId = isOfCluster ? Nowhere : Uuid.Zero,
                        LastOffset = long.MaxValue,
                        LastOffsetEpoch = EpochsAhead,
                    },
                ],
            },
        ],
    };

    private async EngineTask Ask(BrokerConnection connection, VoteRequest request)
    {
        var outcome = await connection.Send<VoteResponse>(request, new RequestOptions(TimeoutMs));
        if (outcome.TryResponse(out var response)
            && client.Judges("K13", client.Expected.ExcuseFor(MetadataQuorum.Topic)))
        {
            client.Shard.Trace.Mark("stranger-refused");
            if (response.ErrorCode == ErrorCode.None
                && response.Topics.SelectMany(static topic => topic.Partitions)
                    .Any(static partition => partition.ErrorCode == ErrorCode.None))
            {
                const string Words = "a controller processed a Vote with a wrong cluster or directory id";
                client.Check(new BrokenPromise("K13", Words));
            }
        }
    }
}
