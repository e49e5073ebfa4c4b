using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Handles Metadata, versions 0 to 13. Describes the brokers and the topics requested by name or id, and
/// starts the auto-creation of unknown topics where that is allowed.
/// </summary>
internal sealed class MetadataHandler(AdminContext admin, CoordinatorTopic[] coordinatorTopics)
    : RequestHandler<MetadataRequest>
{
    private const short FirstVersionByTopicId = 12;

    private readonly NodeContext _node = admin.Node;

    protected override void Handle(Exchange exchange, MetadataRequest request)
    {
        if (_node.Self.Silence.IsDeposed)
        {
            exchange.Disconnect();    // the client then asks a broker that knows the new leaders
            return;
        }
        if (Refusal(exchange.Version, request) is { } refusal)
        {
            exchange.Respond(refusal);
            return;
        }
        var query = new Query(request, exchange.Access, new OnlineReplicas(_node, exchange.ListenerIndex));
        var isAll = request.Topics is null || (exchange.Version == 0 && request.Topics.Count == 0);
        var named = isAll ? _node.Image.Topics : request.Topics!.Select(Find).OfType<TopicImage>();
        if (_node.LongWork.IsLong(isAll ? _node.Image.ReplicaCount : named.Sum(PartitionCountOf)))
        {
            var steps = Prepare(named, query);
            _node.LongWork.Add(exchange, steps, () => Respond(exchange, Renewed(query), isAll));
        }
        else
        {
            Respond(exchange, query, isAll);
        }
    }

    private static long PartitionCountOf(TopicImage topic) => topic.Partitions.Count;

    private TopicImage? Find(MetadataRequestTopic asked) =>
        asked.TopicId.IsZero ? _node.Image.Topic(asked.Name!) : _node.Image.Topic(asked.TopicId);

    private IEnumerable<int> Prepare(IEnumerable<TopicImage> topics, Query query)
    {
        foreach (var topic in topics.DistinctBy(static it => it.Id))
        {
            if (query.Access.Covers(AclResource.Topic, topic.Name))
            {
                query.Prepared[topic.Id] = new(topic, PartitionsOf(topic, query), !IsSilent);
            }
            yield return 1 + topic.Partitions.Count;
        }
    }

    /// <summary>Drops the prepared partitions if a broker has changed during a pause.</summary>
    private Query Renewed(Query query) =>
        query.Online.IsCurrent ? query : new Query(query.Request, query.Access, query.Online.Renewed());

    private void Respond(Exchange exchange, Query query, bool isAll)
    {
        var response = new MetadataResponse
        {
            ClusterId = _node.ClusterId,
            ControllerId = _node.Settings.NodeId.Value,
        };
        foreach (var (broker, address) in BrokerAddresses.For(_node, exchange.ListenerIndex))
        {
            response.Brokers.Add(new MetadataResponseBroker
            {
                NodeId = broker.Id.Value,
                Host = address.Host,
                Port = address.Port,
                Rack = broker.Rack,
            });
        }
        AddTopics(response, query, isAll);
        if (query.Request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = exchange.Access.OperationsOn(AclResource.Cluster);
        }
        exchange.Respond(response);
    }

    /// <summary>
    /// Rejects a request that uses topic ids before version 12, or has a topic with neither name nor id.
    /// Every topic then gets INVALID_REQUEST. Returns null for a valid request.
    /// </summary>
    private static MetadataResponse? Refusal(short version, MetadataRequest request)
    {
        var hasIds = version < FirstVersionByTopicId
            && (request.Topics?.Any(static topic => !topic.TopicId.IsZero || topic.Name is null) ?? false);
        var isNameless =
            request.Topics?.Any(static topic => topic.Name is null && topic.TopicId.IsZero) ?? false;
        if (!hasIds && !isNameless)
        {
            return null;
        }
        var response = new MetadataResponse();
        foreach (var topic in request.Topics!)
        {
            response.Topics.Add(new MetadataResponseTopic
            {
                ErrorCode = ErrorCode.InvalidRequest,
                Name = topic.Name ?? "",
                TopicId = topic.TopicId,
            });
        }
        return response;
    }

    private void AddTopics(MetadataResponse response, Query query, bool isAll)
    {
        if (isAll)
        {
            response.Topics.AddRange(_node.Image.Topics
                .Where(topic => _node.Visibility.IsVisible(topic)
                    && query.Access.Covers(AclResource.Topic, topic.Name))
                .Select(topic => Describe(topic, query)));
            return;
        }
        foreach (var asked in query.Request.Topics!.DistinctBy(static topic => (topic.TopicId, topic.Name)))
        {
            var name = asked.TopicId.IsZero ? asked.Name : null;
            response.Topics.Add(
                _node.IsDenied(query.Access, name!, asked.TopicId)
                    ? new()
                    {
                        ErrorCode = ErrorCode.TopicAuthorizationFailed,
                        Name = name,
                        TopicId = asked.TopicId,
                    }
                : name is null ? ById(asked.TopicId, query)
                : ByName(name, query));
        }
    }

    private MetadataResponseTopic ById(Uuid id, Query query) =>
        _node.VisibleTopic(id) is { } topic ? Describe(topic, query)
        : _node.Image.Topic(id) is { } opening
            ? new() { ErrorCode = ErrorCode.LeaderNotAvailable, Name = opening.Name, TopicId = id }
            : new() { ErrorCode = ErrorCode.UnknownTopicId, Name = null, TopicId = id };

    private MetadataResponseTopic ByName(string name, Query query)
    {
        if (_node.VisibleTopic(name) is { } topic)
        {
            return Describe(topic, query);
        }
        var error = _node.ErrorOfHidden(name);
        if (query.Request.AllowAutoTopicCreation && _node.Settings.IsAutoCreateEnabled
            && _node.Image.Topic(name) is null)
        {
            if (!query.Access.Has(AclOperation.Create, AclResource.Cluster)
                && !query.Access.Require(AclOperation.Create, AclResource.Topic, name))
            {
                error = ErrorCode.TopicAuthorizationFailed;
            }
            else if (error != ErrorCode.InvalidTopicException)
            {
                Create(name, query.Access);
            }
        }
        return new MetadataResponseTopic
        {
            ErrorCode = error,
            Name = name,
            IsInternal = TopicNames.IsInternal(name),
        };
    }

    /// <summary>
    /// Starts the auto-creation of a topic. A coordinator's topic gets the settings that the coordinator
    /// needs.
    /// </summary>
    private void Create(string name, in RequestAccess access)
    {
        if (coordinatorTopics.FirstOrDefault(topic => topic.Name == name) is { } own)
        {
            own.Ensure();
        }
        else
        {
            admin.AutoCreation.Ask(name, access);
        }
    }

    /// <summary>
    /// Returns the leader to advertise. If there is none because the only replica's disk has failed, returns
    /// that replica's broker. Clients then get an error from it instead of waiting for an election.
    /// </summary>
    private NodeId AdvertisedLeader(Uuid topic, PartitionImage partition) =>
        partition is { Leader: var leader, Replicas: [var only] }
        && leader == NodeId.None
        && _node.Image.Broker(new NodeId(only)) is { IsFenced: false }
            ? new NodeId(only)
            : _node.LeaderOf(topic, partition);

    /// <summary>Without its controller, a broker hides some leaders that the topic's image has.</summary>
    private bool IsSilent => _node.Self.Silence.LacksController;

    private MetadataResponseTopic Describe(TopicImage topic, Query query) => new()
    {
        Name = topic.Name,
        TopicId = topic.Id,
        IsInternal = TopicNames.IsInternal(topic.Name),
        TopicAuthorizedOperations = query.Request.IncludeTopicAuthorizedOperations
            ? query.Access.OperationsOn(AclResource.Topic, topic.Name)
            : RequestAccess.NotAsked,
        Partitions = PartitionsOf(topic, query),
    };

    private List<MetadataResponsePartition> PartitionsOf(TopicImage topic, Query query)
    {
        var count = int.Min(topic.Partitions.Count, _node.Visibility.PartitionCount(topic));
        if (!IsSilent && query.Prepared.TryGetValue(topic.Id, out var prepared) && prepared.IsReusable
            && ReferenceEquals(prepared.Topic, topic) && prepared.Partitions.Count == count)
        {
            return prepared.Partitions;
        }
        var described = new List<MetadataResponsePartition>(count);
        foreach (var partition in topic.Partitions.Take(count))
        {
            var leader = AdvertisedLeader(topic.Id, partition);
            described.Add(new MetadataResponsePartition
            {
                ErrorCode = leader == NodeId.None ? ErrorCode.LeaderNotAvailable : ErrorCode.None,
                PartitionIndex = partition.Index,
                LeaderId = leader.Value,
                LeaderEpoch = partition.LeaderEpoch.Value,
                ReplicaNodes = new List<int>(partition.Replicas),
                IsrNodes = new List<int>(partition.Isr),
                OfflineReplicas = query.Online.MissingOf(partition),
            });
        }
        return described;
    }

    /// <summary>The values that all topics of one request share.</summary>
    private sealed record Query(MetadataRequest Request, RequestAccess Access, OnlineReplicas Online)
    {
        public Dictionary<Uuid, PreparedTopic> Prepared { get; } = [];
    }

    /// <summary>A topic as it was before a pause, and its partitions as they were described then.</summary>
    private sealed record PreparedTopic(
        TopicImage Topic, List<MetadataResponsePartition> Partitions, bool IsReusable);
}
