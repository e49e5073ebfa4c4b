using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Settings;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// The model of a Fetch or Produce that a broker answers without its disk, and of the leaders that a refusal
/// names (KIP-951). The workloads judge the records.
/// </summary>
internal static class RecordResponses
{
    private const short FirstVersionWithIds = 13;

    public static string? Problem(Answer answer, IResponse response) => (answer.Call.Request, response) switch
    {
        (FetchRequest { Topics: [{ Partitions: [{ DigestEnd: >= 0 }] }] }, _) =>
            null,    // see RepairsAreSound
        (FetchRequest request, FetchResponse told) => Problem(answer, request, told) ?? Hints(answer, told),
        (ProduceRequest request, ProduceResponse told) =>
            Problem(answer, request, told) ?? Hints(answer, told),
        _ => null,
    };

    private static TopicImage? TopicOf(Answer answer, string name, Uuid id) =>
        answer.Version >= FirstVersionWithIds ? answer.Image.Topic(id) : answer.Image.Topic(name);

    private static ErrorCode RefusalOfTopic(
        Answer answer, string name, TopicImage? topic, AclOperation needed)
    {
        if (topic is null && answer.Version >= FirstVersionWithIds)
        {
            return ErrorCode.UnknownTopicId;
        }
        return answer.Rights.May(needed, AclResource.Topic, topic?.Name ?? name)
            ? ErrorCode.None
            : ErrorCode.TopicAuthorizationFailed;
    }

    /// <summary>
    /// Judges a request with an empty partition entry, which passes every check but the last.
    /// </summary>
    private static string? Problem(Answer answer, ProduceRequest request, ProduceResponse response)
    {
        if (request.TopicData is not [{ PartitionData: [{ Records.SizeBytes: 0 } asked] } data]
            || response.Responses is not [{ PartitionResponses: [var told] }] || !answer.IsImmediate
            || answer.Call.Exchange.SkimmedBytes > 0 || IsClosing(answer, data.TopicId))
        {
            return null;
        }
        var topic = TopicOf(answer, data.Name, data.TopicId);
        var replica = answer.Replica(topic, asked.Index);
        var ofTopic = RefusalOfTopic(answer, data.Name, topic, AclOperation.Write);
        var ofLeader = answer.RefusalOfReplica(topic, asked.Index, epoch: -1, needsLeader: true);
        var isShort = replica?.Leading?.Assignment is { } it
            && it.Isr.Count < int.Min(replica.Settings.MinInSyncReplicas, it.Replicas.Count);
        var error = Answer.FirstOf(
            (request.Acks is < -1 or > 1, ErrorCode.InvalidRequiredAcks),
            (ofTopic != ErrorCode.None, ofTopic),
            (replica is not null && IsClosedToClients(topic!, told), ErrorCode.InvalidTopicException),
            (replica is { IsLocked: true }, ErrorCode.NotLeaderOrFollower),
            (ofLeader == ErrorCode.KafkaStorageError && answer.Version < 4, ErrorCode.NotLeaderOrFollower),
            (ofLeader != ErrorCode.None, ofLeader),
            (replica is { IsCutOff: true }, ErrorCode.NotLeaderOrFollower),
            (request.Acks == -1 && isShort, ErrorCode.NotEnoughReplicas),
            (true, ErrorCode.InvalidRecord));
        return told.ErrorCode == error ? null : $"is {told.ErrorCode} instead of {error}";
    }

    /// <summary>
    /// The registry's topic closes once this broker's registry has read a record of its own there, which only
    /// the response shows.
    /// </summary>
    private static bool IsClosedToClients(TopicImage topic, ProduceResponsePartitionProduceResponse told) =>
        ImageFacts.IsInternal(topic.Name)
        || (ImageFacts.IsOwn(topic.Name) && told.ErrorCode == ErrorCode.InvalidTopicException);

    /// <summary>
    /// A request by id still finds the replica of a deleted topic until the broker closes it.
    /// </summary>
    private static bool IsClosing(Answer answer, Uuid id) =>
        answer.Image.Topic(id) is null && answer.Node.Partitions.Of(id).Count > 0;

    private static string? Problem(Answer answer, FetchRequest request, FetchResponse response)
    {
        if (request is not { SessionEpoch: -1, MaxWaitMs: 0, Topics: [{ Partitions: [var asked] } named] }
            || response.Responses is not [{ Partitions: [var told] }] || !answer.IsImmediate
            || IsClosing(answer, named.TopicId))
        {
            return null;
        }
        var topic = TopicOf(answer, named.Topic, named.TopicId);
        var error = Refusal(answer, request, topic, asked);
        if (error == ErrorCode.None && answer.Replica(topic, asked.Partition) is { IsLeader: true } led
            && told.ErrorCode is ErrorCode.KafkaStorageError or ErrorCode.NotLeaderOrFollower
            && asked.FetchOffset < led.Log.StartOffset.Value && StoreNeeds.CannotRead(answer.Call, led))
        {
            return null;
        }
        var expected = error == ErrorCode.None
            ? Read(answer, request, answer.Replica(topic, asked.Partition)!)
            : $"{error}";
        var (diverging, nearer) = (told.DivergingEpoch, told.PreferredReadReplica);
        var actual = told.ErrorCode != ErrorCode.None ? $"{told.ErrorCode}"
            : $"{(told.LogStartOffset, told.LastStableOffset, told.HighWatermark)}, "
                + $"diverging {(diverging.Epoch, diverging.EndOffset)}";
        if (told.Records.SizeBytes > 0
            && (told.ErrorCode != ErrorCode.None || diverging.Epoch >= 0 || nearer >= 0))
        {
            return "has records that the client must not use";
        }
        if (Lines.Difference([expected], [actual]) is { } difference)
        {
            return $"{difference} (log start, last stable offset, high watermark) for "
                + $"{topic?.Name}-{asked.Partition} at offset {asked.FetchOffset}";
        }
        return told.ErrorCode != ErrorCode.None ? null
            : ProblemOfRack(answer, request, answer.Replica(topic, asked.Partition)!, nearer);
    }

    private static ErrorCode Refusal(
        Answer answer, FetchRequest request, TopicImage? topic, FetchRequestPartition asked)
    {
        var follower = int.Max(request.ReplicaId, request.ReplicaState.ReplicaId);
        var replica = answer.Replica(topic, asked.Partition);
        var ofTopic = RefusalOfTopic(answer, request.Topics[0].Topic, topic, AclOperation.Read);
        var ofReplica =
            answer.RefusalOfReplica(topic, asked.Partition, asked.CurrentLeaderEpoch, answer.Version < 11);
        var isStale = request.ReplicaState.ReplicaEpoch is >= 0 and var epoch
            && answer.Image.Broker(new NodeId(follower))?.Epoch > epoch;
        var isStranger = isStale || replica?.Leading?.Assignment.Replicas.Contains(follower) != true;
        return Answer.FirstOf(
            (request.IsolationLevel is not (0 or 1), ErrorCode.InvalidRequest),
            (follower >= 0 && !answer.Rights.May(AclOperation.ClusterAction, AclResource.Cluster),
                ErrorCode.TopicAuthorizationFailed),
            (ofTopic == ErrorCode.UnknownTopicId || (ofTopic != ErrorCode.None && follower < 0), ofTopic),
            (follower >= 0 && replica is not null && isStranger, ErrorCode.NotLeaderOrFollower),
            (ofReplica == ErrorCode.KafkaStorageError && answer.Version < 6, ErrorCode.NotLeaderOrFollower),
            (true, ofReplica));
    }

    /// <summary>
    /// A client whose last epoch ends below its fetch offset learns where the logs diverge.
    /// </summary>
    private static string Read(Answer answer, FetchRequest request, Partition replica)
    {
        var asked = request.Topics[0].Partitions[0];
        var isFollower = int.Max(request.ReplicaId, request.ReplicaState.ReplicaId) >= 0;
        var start = (isFollower ? replica.Log.StartOffset : answer.StartOf(replica)).Value;
        var (log, offset, last) = (replica.Log, asked.FetchOffset, asked.LastFetchedEpoch);
        var (epoch, end) = OffsetResponses.EndOf(answer, replica, last, isFollower);
        var diverges = last >= 0 && (epoch < last || end < offset);
        if ((last >= 0 && epoch < 0)
            || (!diverges && (offset < long.Max(start, 0) || offset > log.EndOffset.Value)))
        {
            return $"{ErrorCode.OffsetOutOfRange}";
        }
        if (!diverges && offset < log.StartOffset.Value && !replica.IsLeader)
        {
            return $"{ErrorCode.NotLeaderOrFollower}";    // only the leader reads the object store
        }
        return $"{(start, replica.LastStableOffset.Value, replica.HighWatermark.Value)}, "
            + $"diverging {(diverges ? (epoch, end) : (-1, -1))}";
    }

    /// <summary>
    /// A leader names an in-sync replica in the consumer's rack that has the offset (KIP-392).
    /// </summary>
    private static string? ProblemOfRack(Answer answer, FetchRequest request, Partition replica, int told)
    {
        var (server, offset) = (answer.Call.Server, request.Topics[0].Partitions[0].FetchOffset);
        var isAway = request.RackId.Length > 0 && request.RackId != server.Setting("broker.rack")
            && server.Setting(ReplicaSelector.Setting) == ReplicaSelector.NearestRack;
        var near = (isAway ? replica.Leading?.Followers ?? [] : [])
            .Where(it => replica.Leading!.Assignment.Isr.Contains(it.Broker)
                && it.LogStart.Value <= offset && offset <= it.End.Value
                && ImageFacts.IsActive(answer.Image, it.Broker)
                && answer.Image.Broker(new NodeId(it.Broker))!.Rack == request.RackId)
            .Select(static it => it.Broker).DefaultIfEmpty(-1).ToList();
        return near.Contains(told) ? null : $"prefers replica {told} instead of one of {Lines.Join(near)}";
    }

    private static string? Hints(Answer answer, FetchResponse told) =>
        answer.Call.Errors.Count == 0 || answer.Version < 16 ? null : Hints(
            answer,
            told.Responses.SelectMany(static it => it.Partitions, (it, one) => new Hint(
                answer.Image.Topic(it.TopicId),
                one.PartitionIndex,
                one.ErrorCode,
                (one.CurrentLeader.LeaderId, one.CurrentLeader.LeaderEpoch))),
            told.NodeEndpoints.Select(static it => $"{it.NodeId} {it.Host}"));

    private static string? Hints(Answer answer, ProduceResponse told) =>
        answer.Call.Errors.Count == 0 || answer.Version < 10 ? null : Hints(
            answer,
            told.Responses.SelectMany(static it => it.PartitionResponses, (it, one) => new Hint(
                TopicOf(answer, it.Name, it.TopicId),
                one.Index,
                one.ErrorCode,
                (one.CurrentLeader.LeaderId, one.CurrentLeader.LeaderEpoch))),
            told.NodeEndpoints.Select(static it => $"{it.NodeId} {it.Host}"));

    private static string? Hints(Answer answer, IEnumerable<Hint> hints, IEnumerable<string> endpoints)
    {
        List<NodeId> named = [];
        foreach (var (topic, index, error, told) in hints)
        {
            var expected = (-1, -1);
            if (error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch
                && ImageFacts.Find(topic, index) is not null
                && answer.AsTold(topic!, index) is { Leader.Value: >= 0 } partition)
            {
                expected = (partition.Leader.Value, partition.LeaderEpoch.Value);
                named.Add(partition.Leader);
            }
            if (told != expected)
            {
                return $"names the leader and epoch {told} of {topic?.Name}-{index} instead of {expected}";
            }
        }
        var live = named.Distinct().Where(id => answer.Image.Broker(id) is { IsFenced: false });
        return Lines.Difference(live.Select(static id => $"{id} {SimNode.HostOf(id)}"), endpoints);
    }

    private sealed record Hint(TopicImage? Topic, int Index, ErrorCode Error, (int Id, int Epoch) Leader);
}
