using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Describes the cluster's brokers, metadata quorum and ongoing reassignments.</summary>
internal sealed class ClusterDescriber(ClusterClient cluster)
{
    private const short FencedVersionMin = 2;
    private const sbyte ControllerEndpoints = 2;
    private const string MetadataTopic = "__cluster_metadata";

    public async EngineTask<AdminResult<ClusterDescription>> Describe(long timeoutMs, bool withFenced)
    {
        var request = new DescribeClusterRequest { IncludeFencedBrokers = withFenced };
        request.EndpointType = cluster.Options.IsOfControllers ? ControllerEndpoints : request.EndpointType;
        var terms = new RequestOptions(timeoutMs, withFenced ? FencedVersionMin : (short)0);
        var outcome = await cluster.SendToAny<DescribeClusterResponse>(request, terms, isRepeatable: true);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<ClusterDescription>.NoResponse(outcome);
        }
        if (response.ErrorCode != ErrorCode.None)
        {
            return AdminResult<ClusterDescription>.Refused(response.ErrorCode, response.ErrorMessage);
        }
        var brokers = response.Brokers.ConvertAll(broker => new BrokerDescription(
            new NodeId(broker.BrokerId),
            new NetworkAddress(broker.Host, broker.Port),
            broker.Rack,
            broker.IsFenced));
        brokers.Sort((left, right) => left.Id.Value.CompareTo(right.Id.Value));
        return AdminResult<ClusterDescription>.Ok(
            new ClusterDescription(response.ClusterId, new NodeId(response.ControllerId), brokers));
    }

    public async EngineTask<AdminResult<QuorumDescription>> DescribeQuorum(long timeoutMs)
    {
        var topic = new DescribeQuorumRequestTopicData { TopicName = MetadataTopic };
        topic.Partitions.Add(new DescribeQuorumRequestPartitionData { PartitionIndex = 0 });
        var request = new DescribeQuorumRequest { Topics = [topic] };
        var outcome = await cluster.SendToAny<DescribeQuorumResponse>(
            request, new RequestOptions(timeoutMs), isRepeatable: true);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<QuorumDescription>.NoResponse(outcome);
        }
        if (response.ErrorCode != ErrorCode.None)
        {
            return AdminResult<QuorumDescription>.Refused(response.ErrorCode, response.ErrorMessage);
        }
        var quorum = response.Topics[0].Partitions[0];
        return quorum.ErrorCode == ErrorCode.None
            ? AdminResult<QuorumDescription>.Ok(Read(quorum, response.Nodes))
            : AdminResult<QuorumDescription>.Refused(quorum.ErrorCode, quorum.ErrorMessage);
    }

    public async EngineTask<AdminResult<IReadOnlyList<TopicDescription>>> AddReassignments(
        IReadOnlyList<TopicDescription> topics, long timeoutMs)
    {
        var running = await new PartitionAdmin(cluster).ListReassignments(timeoutMs);
        var moves = (running.Value ?? []).ToDictionary(static one => one.Partition);
        return running.With<IReadOnlyList<TopicDescription>>(_ => [.. topics.Select(topic => topic with
        {
            Partitions =
            [
                .. topic.Partitions.Select(partition =>
                    moves.TryGetValue(new TopicPartition(topic.Name, partition.Index), out var move)
                        ? partition with { Adding = move.Adding, Removing = move.Removing }
                        : partition),
            ],
        })]);
    }

    private static QuorumDescription Read(
        DescribeQuorumResponsePartitionData quorum, List<DescribeQuorumResponseNode> nodes) => new(
        new NodeId(quorum.LeaderId),
        new LeaderEpoch(quorum.LeaderEpoch),
        new Offset(quorum.HighWatermark),
        quorum.CurrentVoters.ConvertAll(voter => Read(voter, nodes)),
        quorum.Observers.ConvertAll(observer => Read(observer, nodes)));

    private static QuorumReplica Read(
        DescribeQuorumResponseReplicaState replica, List<DescribeQuorumResponseNode> nodes)
    {
        var node = nodes.Find(other => other.NodeId == replica.ReplicaId);
        return new QuorumReplica(
            new NodeId(replica.ReplicaId), replica.ReplicaDirectoryId, new Offset(replica.LogEndOffset))
        {
            LastFetchMs = Date(replica.LastFetchTimestamp),
            LastCaughtUpMs = Date(replica.LastCaughtUpTimestamp),
            Endpoints = node?.Listeners.ConvertAll(listener => new KeyValuePair<string, NetworkAddress>(
                listener.Name, new NetworkAddress(listener.Host, listener.Port))) ?? [],
        };
    }

    private static long? Date(long timestampMs) => timestampMs < 0 ? null : timestampMs;
}
