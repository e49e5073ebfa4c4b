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
/// Checks promise I7: an ISR change must be based on the partition's current state. This workload poses as
/// the leader and sends AlterPartition (KIP-497) with the previous partition epoch, which the controller must
/// reject.
/// </summary>
internal sealed class StaleLeaderProgram(
    ClientContext client, ExpectedTopic topic, StaleLeaderPlan plan,
    IReadOnlyList<NetworkAddress> controllers)
{
    private const int TimeoutMs = 2_000;
    private const int FrameSizeBytes = 4;

    private readonly List<BrokerConnection> _controllers =
    [
        .. controllers.Select(address =>
            new BrokerConnection(client.Shard, address, client.Cluster.Options.Connections)),
    ];

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        while (client.Expected.IsWorkTime)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            if (StaleRequest(random.Below(topic.Plan.Partitions)) is { } change)
            {
                await Ask(_controllers[random.Below(_controllers.Count)], change);
            }
        }
        _controllers.ForEach(static connection => connection.Close());
    }

    /// <summary>
    /// Builds a request with the previous partition epoch that shrinks the ISR to the leader. Returns null if
    /// the partition has no leader or no previous epoch.
    /// </summary>
    private AlterPartitionRequest? StaleRequest(int index)
    {
        var image = client.Expected.Oracles.NewestMetadata;
        if (image.Topic(topic.Name) is not { } known
            || known.Partitions.ElementAtOrDefault(index) is not { PartitionEpoch: > 0 } partition
            || image.Broker(partition.Leader) is not { } leader)
        {
            return null;
        }
        var member =
            new AlterPartitionRequestBrokerState { BrokerId = leader.Id.Value, BrokerEpoch = leader.Epoch };
        var change = new AlterPartitionRequestPartitionData
        {
            PartitionIndex = index,
            LeaderEpoch = partition.LeaderEpoch.Value,
            PartitionEpoch = partition.PartitionEpoch - 1,
            NewIsrWithEpochs = [member],
        };
        return new AlterPartitionRequest
        {
            BrokerId = leader.Id.Value,
            BrokerEpoch = leader.Epoch,
            Topics = [new AlterPartitionRequestTopicData { TopicId = known.Id, Partitions = [change] }],
        };
    }

    private async EngineTask Ask(BrokerConnection controller, AlterPartitionRequest change)
    {
        var version = ApiCatalogue.Of(ApiKey.AlterPartition).HighestStableVersion;
        var writer = new WireWriter(client.Shard.Buffers);
        RequestFrame.Write(writer, new RequestHeader(), change, version);
        var envelope = new EnvelopeRequest
        {
            RequestData = writer.Written[FrameSizeBytes..].ToArray(),
            RequestPrincipal = null,    // as in a broker's own request
        };
        writer.Release();
        var outcome = await controller.Send<EnvelopeResponse>(envelope, new RequestOptions(TimeoutMs));
        if (outcome.TryResponse(out var response)
            && response.ErrorCode == ErrorCode.None
            && client.Judges("I7", client.Expected.ExcuseFor(MetadataQuorum.Topic)))
        {
            var reader = new WireReader(response.ResponseData.GetValueOrDefault());
            ResponseFrame.ReadHeader(ref reader, ApiKey.AlterPartition, version);
            Judge((AlterPartitionResponse)ApiCatalogue.ReadResponse(
                ApiKey.AlterPartition, ref reader, version));
        }
    }

    private void Judge(AlterPartitionResponse response)
    {
        foreach (var partition in response.Topics.SelectMany(static one => one.Partitions))
        {
            client.Shard.Trace.Mark("stale-leader-refused");
            if (partition.ErrorCode == ErrorCode.None)
            {
                var words = $"{topic.Partition(partition.PartitionIndex)}: the controller accepted "
                    + "an ISR change with a stale partition epoch";
                client.Check(new BrokenPromise("I7", words));
            }
        }
    }
}
