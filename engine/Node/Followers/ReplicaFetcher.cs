using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Followers;

/// <summary>Replicates partitions from one leader broker, with one fetch request in flight.</summary>
internal sealed class ReplicaFetcher(NodeContext node, NetworkAddress leader)
{
    public const short FirstVersionWithTopicIds = 13;

    private readonly SortedDictionary<(Uuid Topic, int Index), FollowedPartition> _partitions = [];
    private readonly ClientFetchSession _session = new();
    private readonly DoublingPause _pause = NewPause(node);
    private readonly WaitList _wakeups = new(node.Shard);    // woken by a new partition or Close
    private readonly WaitList _ended = new(node.Shard);
    private readonly int _waitMs = int.Max(0, node.Settings.Values.Get(Setting.Replica.FetchWaitMaxMs));
    private readonly int _bytesMin = node.Settings.Values.Get(Setting.Replica.FetchMinBytes);
    private readonly int _bytesMax = node.Settings.Values.Get(Setting.Replica.FetchResponseMaxBytes);
    private readonly long _timeoutMs = node.Settings.Values.Period(Setting.Replica.SocketTimeoutMs);
    private BrokerConnection _connection = Connect(node, leader);
    private FollowerSocket? _socket;    // of the connection that has brought the last response
    private bool _isWaiting;    // a fetch is in flight and may wait for replica.fetch.wait.max.ms
    private Instant _dueAt = Instant.Never;    // of the first fetch that the leader has not answered
    private bool _isRunning;
    private bool _isClosed;

    public NetworkAddress Leader => leader;

    public bool IsEmpty => _partitions.Count == 0;

    public bool HasEnded => _isClosed && !_isRunning;

    /// <summary>How late the leader is. Null if it is late, but this replica could not take over.</summary>
    public Slowness? LeaderSlowness =>
        Slowness.OfWait(_dueAt < node.Shard.Now ? node.Shard.Now.MsSince(_dueAt) : 0) is var slowness
        && (slowness.Level == SlownessLevel.None || _partitions.Values.Any(static it => it.IsInSync))
            ? slowness
            : null;

    private FollowerFetchList Next => field ??= new(node, _partitions.Values, _session);

    public void Put(Partition partition, LeaderEpoch epoch)
    {
        var key = (partition.TopicId, partition.Name.Partition);
        if (_partitions.TryGetValue(key, out var known) && known.Epoch == epoch)
        {
            return;
        }
        _partitions[key] = new FollowedPartition(node, partition, epoch, NewPause(node));
        Next.VisitAll();
        Interrupt();
        _wakeups.WakeAll();
        if (!_isRunning)
        {
            _isRunning = true;
            _ = Run();
        }
    }

    public void Remove(Partition partition)
    {
        if (_partitions.Remove((partition.TopicId, partition.Name.Partition)))
        {
            Next.VisitAll();
        }
    }

    /// <summary>Stops fetching. A response that has already arrived is still applied.</summary>
    public void Close()
    {
        _isClosed = true;
        _connection.Close();
        _wakeups.WakeAll();
    }

    /// <summary>Closes the fetcher and waits until the last response has been applied.</summary>
    public async EngineTask End()
    {
        Close();
        if (_isRunning)
        {
            await _ended.Wait(Instant.Never);
        }
    }

    /// <summary>
    /// Creates a backoff that starts short, because a new leader may not know of its election yet.
    /// </summary>
    private static DoublingPause NewPause(NodeContext node) =>
        new(FollowerFetchList.RetryMs, node.Settings.Values.Period(Setting.Replica.FetchBackoffMs));

    private static BrokerConnection Connect(NodeContext node, NetworkAddress leader) =>
        new(node.Shard, leader, node.ToBrokers("replica"));

    /// <summary>
    /// Cancels the fetch that waits at the leader, by closing the connection. A newly added partition cannot
    /// commit records until a fetch includes it.
    /// </summary>
    private void Interrupt()
    {
        if (_isWaiting && !_isClosed)
        {
            (_isWaiting, _dueAt) = (false, Instant.Never);
            _connection.Close();
            _connection = Connect(node, leader);
        }
    }

    private async EngineTask Run()
    {
        while (!_isClosed && !IsEmpty)
        {
            if (await FetchOnce())
            {
                _pause.Reset();
            }
            else
            {
                await _wakeups.Wait(Next.RetryAt(_pause.NextMs()));
            }
        }
        _isRunning = false;
        _ended.WakeAll();
    }

    /// <summary>
    /// Sends one fetch and applies the response. Returns false if the caller should back off.
    /// </summary>
    private async EngineTask<bool> FetchOnce()
    {
        if (_socket is { IsMoving: true })
        {
            await _socket.Move();
        }
        await Next.FinishPendingWrites();
        var request = new FetchRequest
        {
            ReplicaState = new FetchRequestReplicaState
            {
                ReplicaId = node.Settings.NodeId.Value,
                ReplicaEpoch = node.Image.Broker(node.Settings.NodeId)?.Epoch ?? -1,
            },
            MinBytes = _bytesMin,
            MaxBytes = int.Max(1, _bytesMax),    // it caps MinBytes, so with 0 no fetch would wait
        };
        if (!Next.TryFill(request))
        {
            return false;
        }
        var waitMs = Next.IsPartial ? PartialWaitMs() : _waitMs;
        request.MaxWaitMs = waitMs;
        var terms =
            new RequestOptions(waitMs + _timeoutMs, FirstVersionWithTopicIds) { BorrowsBuffer = true };
        (_isWaiting, _dueAt) = (true, Instant.Min(_dueAt, node.Shard.Now.PlusMs(waitMs)));
        var outcome = await _connection.Send<FetchResponse>(request, terms);
        var isInterrupted = !_isWaiting;
        _isWaiting = false;
        _session.OnResponse(outcome.TryResponse(out var response) ? response : null);
        _dueAt = response is null && outcome.Reason != CloseReason.Authentication ? _dueAt : Instant.Never;
        if (response is null || response.ErrorCode != ErrorCode.None)
        {
            outcome.Buffer?.Release();
            return isInterrupted
                || (response is not null && ClientFetchSession.IsSessionError(response.ErrorCode));
        }
        ReportLoad(response, outcome.Version);
        await Take(response, outcome.Buffer!);
        outcome.Buffer!.Release();
        return true;
    }

    private void ReportLoad(FetchResponse response, short version)
    {
        if (node.Balancer is { } balancer && _connection.Channel is { } channel)
        {
            _socket = _socket?.Channel == channel ? _socket : new(node, balancer, channel, version);
            _socket.OnFetched(response.Responses.Sum(
                static topic => topic.Partitions.Sum(static part => (long)part.Records.SizeBytes)));
        }
    }

    /// <summary>Never rounds down to 0, otherwise fetches spin in a backoff's last millisecond.</summary>
    private int PartialWaitMs() =>
        int.Min(_waitMs, int.Max(1, (int)Next.RetryAt(_waitMs).MsSince(node.Shard.Now)));

    private async EngineTask Take(FetchResponse response, Lease buffer)
    {
        Next.LacksSession = response.SessionId == 0;
        var isAllTaken = true;
        var isDenied = false;
        List<EngineTask<bool>>? running = null;
        foreach (var topic in response.Responses)
        {
            foreach (var result in topic.Partitions)
            {
                if (!_partitions.TryGetValue((topic.TopicId, result.PartitionIndex), out var part))
                {
                    continue;
                }
                Next.Visit(part);
                isDenied |= result.ErrorCode == ErrorCode.TopicAuthorizationFailed;
                if (part is not { WasRequested: true, IsCurrent: true })
                {
                    node.Shard.Trace.Mark("stale-fetch-response-skipped");
                    isAllTaken = false;
                    continue;
                }
                if (Next.LacksSession && result.Records.SizeBytes > 0)
                {
                    part.ServedAt = node.Shard.Now;
                }
                if (result.HasEarlyAcks)
                {
                    node.Self.EarlyAcks.OnSeen(topic.TopicId);
                }
                if (part.IsThrottled)
                {
                    node.FollowerThrottle.Spend(result.Records.Memory.Length);
                }
                // The partitions are applied together, so that they share a sync and the way to a network
                // shard.
                (running ??= []).Add(Apply(part, result, buffer));
            }
        }
        foreach (var applied in running ?? [])
        {
            isAllTaken &= await applied;
        }
        if (isDenied)
        {
            node.Security.FailedLogins.OnDenied(leader);
        }
        if (!isAllTaken)
        {
            // Reset the fetch session, because an incremental response would not repeat the skipped data.
            _session.OnResponse(null);
        }
    }

    /// <summary>Returns false if records or offsets of the response were not taken.</summary>
    private async EngineTask<bool> Apply(
        FollowedPartition part, FetchResponsePartitionData result, Lease buffer)
    {
        var isSuccess = result.ErrorCode == ErrorCode.OffsetOutOfRange
            ? await LeaderRange.Of(part, node, _connection) is { } range
                && part.IsCurrent
                && await part.HandleOutOfRange(range)
            : await part.Apply(result, buffer, _connection);
        part.OnApplied(isSuccess);
        return result.ErrorCode != ErrorCode.None || (isSuccess && part.IsCurrent);
    }
}
