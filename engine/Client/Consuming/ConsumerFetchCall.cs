using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>One Fetch request to one broker for several partitions, and its response.</summary>
internal sealed class ConsumerFetchCall(Fetcher fetcher, NodeId node, ClientFetchSession session) : IWork
{
    private const short VersionMin = 4;
    private const short NamesVersionMax = 12;    // later versions name topics by id only

    private readonly List<RequestedPartition> _parts = [];
    private EngineOp<RequestOutcome<FetchResponse>>? _outcome;
    private bool _isIncremental;

    public NodeId Node => node;

    public IReadOnlyList<RequestedPartition> Parts => _parts;

    public RequestOutcome<FetchResponse> Outcome => _outcome!.Result;

    public void Add(AssignedPartition partition, PartitionLeader leader)
    {
        partition.IsInFlight = true;
        _parts.Add(new RequestedPartition(partition, partition.Version, leader));
    }

    public void Send(ClusterClient cluster, ConsumerOptions options)
    {
        var request = new FetchRequest
        {
            MaxWaitMs = options.FetchWaitMs,
            MinBytes = options.FetchBytesMin,
            MaxBytes = options.FetchBytesMax,
            IsolationLevel = (sbyte)options.Isolation,
            RackId = options.Rack ?? "",
        };
        var fetches = new List<PartitionFetchSpec>(_parts.Count);
        var versionMax = short.MaxValue;
        foreach (var part in _parts)
        {
            fetches.Add(part.ToFetchSpec(options.PartitionBytesMax));
            versionMax = part.Leader.TopicId.IsZero ? NamesVersionMax : versionMax;
        }
        session.Fill(request, fetches);
        _isIncremental = session.IsIncremental;
        var terms = new RequestOptions(options.RequestTimeoutMs + options.FetchWaitMs, VersionMin, versionMax)
        {
            OutlastsThrottling = true,
        };
        _outcome = cluster.Send<FetchResponse>(node, request, terms, ConnectionLane.LongPoll);
        _outcome.Then(this, 0);
    }

    public void Run(long token)
    {
        session.OnResponse(Outcome.TryResponse(out var response) ? response : null);
        fetcher.OnResponse(this);
    }

    /// <summary>True if an incremental response omits the partition because nothing has changed.</summary>
    public bool IsUnchanged(RequestedPartition part, FetchResponse response) =>
        _isIncremental && response.ErrorCode == ErrorCode.None && ResponseFor(part, response) is null;

    /// <summary>
    /// Finds the partition in the response, or returns null. A topic may appear more than once.
    /// </summary>
    public FetchResponsePartitionData? ResponseFor(RequestedPartition part, FetchResponse response)
    {
        var isById = Outcome.Version > NamesVersionMax;
        foreach (var topic in response.Responses)
        {
            var isIt = isById ? topic.TopicId == part.Leader.TopicId : topic.Topic == part.Partition.Id.Topic;
            if (isIt && topic.Partitions.Find(part.IsResponseOf) is { } reply)
            {
                return reply;
            }
        }
        return null;
    }
}

/// <summary>
/// A partition in a Fetch request, with its leader and its count of seeks (Version) at the time of the
/// request.
/// </summary>
internal readonly record struct RequestedPartition(
    AssignedPartition Partition, int Version, PartitionLeader Leader)
{
    /// <summary>False if a seek or an unassignment has happened since the request was built.</summary>
    public bool IsCurrent => Partition.Version == Version;

    public bool IsResponseOf(FetchResponsePartitionData reply) =>
        reply.PartitionIndex == Partition.Id.Partition;

    public PartitionFetchSpec ToFetchSpec(int bytesMax) =>
        new(
            Partition.Id,
            Leader.TopicId,
            Partition.Position,
            Leader.Epoch,
            Partition.LastEpoch,
            Offset.None,
            bytesMax);
}
