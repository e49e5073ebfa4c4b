using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Fetches the partitions that have no buffered data, with one fetch session and at most one request in
/// flight per broker. Retriable errors are retried after a backoff. Other errors are stored in the
/// <see cref="AssignedPartition"/> for a poll to return.
/// </summary>
internal sealed class Fetcher : IWork
{
    private readonly ClusterClient _cluster;
    private readonly ConsumerOptions _options;
    private readonly BatchDecoder _decoder;
    private readonly WaitList _arrivals;
    private readonly HashSet<int> _busy = [];                          // nodes with a fetch in flight

    // Requests being built, by node id.
    private readonly SortedList<int, ConsumerFetchCall> _calls = [];
    private readonly Dictionary<int, ClientFetchSession> _sessions = [];     // by node id
    private int _first;                                                // rotating start index, for fairness
    private bool _isMetadataAsked;

    public Fetcher(ClusterClient cluster, ConsumerOptions options)
    {
        _cluster = cluster;
        _options = options;
        _decoder = new BatchDecoder(cluster.Shard.Buffers);
        _arrivals = new WaitList(cluster.Shard);
    }

    /// <summary>Starts all possible fetches, and refreshes metadata if a leader is unknown.</summary>
    public void Start(List<AssignedPartition> partitions)
    {
        _first = partitions.Count == 0 ? 0 : (_first + 1) % partitions.Count;
        for (var i = 0; i < partitions.Count; i++)
        {
            var partition = partitions[(_first + i) % partitions.Count];
            if (partition.WantsFetch(_cluster.Shard.Now))
            {
                Add(partition);
            }
        }
        foreach (var (node, call) in _calls)
        {
            _busy.Add(node);
            call.Send(_cluster, _options);
        }
        _calls.Clear();
    }

    /// <summary>
    /// Completes with true when the caller should check for data, and with false at the deadline.
    /// </summary>
    public EngineOp<bool> WaitForArrival(Instant deadline) => _arrivals.Wait(deadline);

    /// <summary>Runs when a metadata refresh has ended.</summary>
    public void Run(long token)
    {
        _isMetadataAsked = false;
        _arrivals.WakeAll();
    }

    public void WakeAll() => _arrivals.WakeAll();

    public void OnResponse(ConsumerFetchCall call)
    {
        _busy.Remove(call.Node.Value);
        foreach (var part in call.Parts)
        {
            part.Partition.IsInFlight = false;
            if (_options.OnFetched is { } observer
                && call.Outcome.Response is { ErrorCode: ErrorCode.None } response
                && call.ResponseFor(part, response) is (null or { ErrorCode: ErrorCode.None }) and var data)
            {
                observer(part, data);
            }
            if (part.IsCurrent)
            {
                HandleResponse(call, part);
            }
        }
        _arrivals.WakeAll();
    }

    public void Release()
    {
        _decoder.Release();
        _arrivals.WakeAll();
    }

    private void Add(AssignedPartition partition)
    {
        var leader = _cluster.KnownLeader(partition.Id);
        if (!leader.IsFound)
        {
            OnNoLeader(partition, leader.Error);
            return;
        }
        if (!partition.MatchesTopicId(leader.Leader.TopicId))
        {
            partition.OnFailed(ErrorCode.OffsetOutOfRange);
            return;
        }
        if (partition.IsAheadOf(leader.Leader.Epoch, _cluster.Shard.Now))
        {
            _cluster.MarkStale(partition.Id.Topic);
            OnNoLeader(partition, ErrorCode.LeaderNotAvailable);
            return;
        }
        var node = partition.SourceOf(leader.Leader, _cluster.Shard.Now);
        if (_busy.Contains(node.Value))
        {
            return;
        }
        if (!_calls.TryGetValue(node.Value, out var call))
        {
            call = new ConsumerFetchCall(this, node, SessionWith(node));
            _calls.Add(node.Value, call);
        }
        call.Add(partition, leader.Leader);
    }

    private ClientFetchSession SessionWith(NodeId node)
    {
        if (!_sessions.TryGetValue(node.Value, out var session))
        {
            session = new ClientFetchSession();
            _sessions.Add(node.Value, session);
        }
        return session;
    }

    private void OnNoLeader(AssignedPartition partition, ErrorCode error)
    {
        if (!error.IsRetriable())
        {
            partition.OnFailed(error);
            _arrivals.WakeAll();
        }
        else if (!_isMetadataAsked)
        {
            _isMetadataAsked = true;
            _cluster.Refresh(_cluster.Shard.Now.PlusMs(_options.RequestTimeoutMs)).Then(this, 0);
        }
    }

    private void HandleResponse(ConsumerFetchCall call, RequestedPartition part)
    {
        if (!call.Outcome.TryResponse(out var response))
        {
            Fail(part, call.Outcome.Error);
            return;
        }
        if (ClientFetchSession.IsSessionError(response.ErrorCode)
            || IsThrottled(response)
            || call.IsUnchanged(part, response))
        {
            part.Partition.OnNothing();
            return;
        }
        var data = response.ErrorCode == ErrorCode.None ? call.ResponseFor(part, response) : null;
        if (data is { ErrorCode: ErrorCode.None, PreferredReadReplica: >= 0 })
        {
            _cluster.Shard.Trace.Mark("client.reads-from-follower");
            part.Partition.OnPreferredReplica(
                new NodeId(data.PreferredReadReplica), part.Leader, _cluster.Shard.Now);
            return;
        }
        if (data is { ErrorCode: ErrorCode.None, DivergingEpoch: { EndOffset: >= 0 } divergence })
        {
            OnTruncated(part, divergence);
            return;
        }
        if (data is { ErrorCode: ErrorCode.None })
        {
            part.Partition.OnFetched(new FetchedBytes(data, _options.Isolation, _decoder));
            return;
        }
        var error = response.ErrorCode != ErrorCode.None ? response.ErrorCode : data?.ErrorCode;
        LearnLeader(part, data, response);
        Fail(part, error ?? ErrorCode.UnknownServerError);
    }

    /// <summary>A broker may answer a throttled client without naming any partition (KIP-219).</summary>
    private static bool IsThrottled(FetchResponse response) =>
        response is { ErrorCode: ErrorCode.None, ThrottleTimeMs: > 0, Responses.Count: 0 };

    private void OnTruncated(RequestedPartition part, FetchResponseEpochEndOffset divergence)
    {
        if (ReturnToLeader(part))
        {
            return;
        }
        _cluster.Shard.Trace.Mark("client.log-truncated");
        if (_options.StopsWhereTruncated && divergence.EndOffset < part.Partition.Position.Value)
        {
            part.Partition.OnFailed(ErrorCode.OffsetOutOfRange);
        }
        else
        {
            part.Partition.OnTruncated(new Offset(divergence.EndOffset), new LeaderEpoch(divergence.Epoch));
        }
    }

    /// <summary>
    /// Switches back to the leader after a failed fetch from a follower, which may lag or have no known
    /// address. Returns false if the fetch already went to the leader.
    /// </summary>
    private bool ReturnToLeader(RequestedPartition part)
    {
        if (!part.Partition.ReturnToLeader())
        {
            return false;
        }
        _cluster.MarkStale(part.Partition.Id.Topic);
        part.Partition.OnRetry(_cluster.Shard.Now);
        return true;
    }

    private void Fail(RequestedPartition part, ErrorCode error)
    {
        if (ReturnToLeader(part))
        {
            return;
        }
        var isNewLeader = _cluster.KnownLeader(part.Partition.Id).Leader != part.Leader;
        if (ProduceVerdicts.IsAboutMetadata(error) && !isNewLeader)
        {
            _cluster.MarkStale(part.Partition.Id.Topic);
        }
        // Brokers also use UNKNOWN_SERVER_ERROR for transient failures, so Kafka's consumer retries it.
        if ((error.IsRetriable() || error == ErrorCode.UnknownServerError)
            && !(error == ErrorCode.CorruptMessage && _options.StopsAtDamage))
        {
            part.Partition.OnRetry(_cluster.Shard.Now);
        }
        else
        {
            part.Partition.OnFailed(error);
        }
    }

    private void LearnLeader(
        RequestedPartition part, FetchResponsePartitionData? data, FetchResponse response)
    {
        if (data is null || !ProduceVerdicts.IsAboutMetadata(data.ErrorCode))
        {
            return;
        }
        var leader = data.CurrentLeader;
        var endpoint = response.NodeEndpoints.Find(other => other.NodeId == leader.LeaderId);
        NetworkAddress? address = endpoint is null ? null : new NetworkAddress(endpoint.Host, endpoint.Port);
        _cluster.TryLearnLeader(
            part.Partition.Id, new NodeId(leader.LeaderId), new LeaderEpoch(leader.LeaderEpoch), address);
    }
}
