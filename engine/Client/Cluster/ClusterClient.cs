using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The network and metadata layer of a client. Finds partition leaders, keeps one connection per broker and
/// <see cref="ConnectionLane"/>, and sends requests. Producers, consumers and admins may share an instance.
/// Two members of one group must not, because one's JoinGroup request would block the other's.
/// </summary>
public sealed class ClusterClient
{
    private readonly ConnectionPool _pool;
    private readonly BrokerChoice _brokers;
    private readonly MetadataUpdater _updater;

    public ClusterClient(IShard shard, ClusterOptions options)
    {
        Shard = shard;
        Options = options;
        _pool = new ConnectionPool(shard, options.Connections);
        _brokers = new BrokerChoice(Metadata, options.Bootstrap, shard.Random("client.bootstrap"));
        _updater = new MetadataUpdater(shard, options, _pool, Metadata, _brokers);
    }

    public IShard Shard { get; }

    public ClusterOptions Options { get; }

    public MetadataCache Metadata { get; } = new();

    /// <summary>Why the last connection for metadata failed; null if it did not.</summary>
    public CloseReason? LastFailure => _updater.LastFailure;

    /// <summary>Why a TLS handshake or a SASL login has failed; null if none has.</summary>
    public string? LoginProblem => _pool.LoginProblem;

    public bool IsClosed { get; private set; }

    private bool IsLoginRefused => LastFailure == CloseReason.Authentication;

    /// <summary>
    /// Waits until the list of brokers is known. Returns false at the deadline or after a failed login.
    /// </summary>
    public async EngineTask<bool> FindBrokers(Instant deadline)
    {
        while (Metadata.UpdatedAt is null && await Refresh(deadline) && !IsLoginRefused)
        {
        }
        return Metadata.UpdatedAt is not null;
    }

    /// <summary>
    /// Returns the leader of a partition, refreshing metadata until it is known. At the deadline, returns the
    /// last error of the partition or of the Metadata request.
    /// </summary>
    public EngineTask<LeaderLookup> FindLeader(TopicPartition partition, Instant deadline) =>
        FindLeader(partition, deadline, mayCreate: true);

    /// <inheritdoc cref="FindLeader(TopicPartition, Instant)"/>
    /// <param name="partition">The partition to look up.</param>
    /// <param name="deadline">The time limit.</param>
    /// <param name="mayCreate">False if the lookup must not auto-create the topic.</param>
    internal async EngineTask<LeaderLookup> FindLeader(
        TopicPartition partition, Instant deadline, bool mayCreate)
    {
        while (true)
        {
            var known = KnownLeader(partition, mayCreate);
            if (!await ShouldLookAgain(known.Error, deadline))
            {
                return known.IsFound ? known : LeaderLookup.Failed(Explain(known.Error));
            }
        }
    }

    /// <summary>
    /// Returns the metadata of a topic. Waits and fails like
    /// <see cref="FindLeader(TopicPartition, Instant)"/>.
    /// </summary>
    public async EngineTask<TopicLookup> FindTopic(string topic, Instant deadline)
    {
        while (true)
        {
            Metadata.MarkUsed(topic, Shard.Now);
            var known = Metadata.TopicOf(topic);
            if (!await ShouldLookAgain(known.Error, deadline))
            {
                return known.IsFound ? known : new TopicLookup(Explain(known.Error), null);
            }
        }
    }

    /// <summary>
    /// Returns the cached leader without waiting. Starts a background refresh if the metadata is too old.
    /// </summary>
    public LeaderLookup KnownLeader(TopicPartition partition) => KnownLeader(partition, mayCreate: true);

    private LeaderLookup KnownLeader(TopicPartition partition, bool mayCreate)
    {
        Metadata.MarkUsed(partition.Topic, Shard.Now, mayCreate);
        if (Metadata.UpdatedAt is { } at && Shard.Now.MsSince(at) >= Options.MetadataMaxAgeMs)
        {
            _ = Refresh(Shard.Now);
        }
        return Metadata.LeaderOf(partition);
    }

    /// <summary>
    /// Starts a metadata refresh unless one is running. Completes with true when the attempt has ended, even
    /// without success, and with false at the deadline.
    /// </summary>
    public EngineOp<bool> Refresh(Instant deadline) => _updater.Refresh(deadline);

    /// <summary>
    /// Called when the group coordinator that a broker named has moved or is unavailable. If that keeps
    /// happening, the client sends its lookups to another broker.
    /// </summary>
    internal void OnMisled() => _brokers.OnStaleResponse(Shard.Now);

    /// <summary>Invalidates the cached metadata of a topic after it has caused an error.</summary>
    public void MarkStale(string topic) => Metadata.MarkStale(topic);

    /// <summary>
    /// Applies the leader hint of an error response (KIP-951). Returns false if the hint is not newer than
    /// the cache or cannot be used.
    /// </summary>
    internal bool TryLearnLeader(
        TopicPartition partition, NodeId leader, LeaderEpoch epoch, NetworkAddress? address) =>
        Metadata.TryLearnLeader(partition, leader, epoch, address);

    /// <summary>
    /// Creates the backoff for one retry loop. <paramref name="use"/> names the random stream for its jitter.
    /// </summary>
    internal Backoff NewBackoff(string use) =>
        new(Shard.Random(use), Options.RetryBackoffMs, Options.RetryBackoffMaxMs);

    /// <summary>Returns the milliseconds left until the deadline, at least 1.</summary>
    internal long LeftMs(Instant deadline) => long.Max(1, deadline.MsSince(Shard.Now));

    /// <summary>
    /// Backs off before a retry. Returns false at once if there is no retriable error, the client is closed,
    /// or the backoff would pass the deadline.
    /// </summary>
    internal async EngineTask<bool> PauseToRetry(ErrorCode error, Backoff backoff, Instant deadline)
    {
        var pauseMs = backoff.NextMs();
        if (!error.IsRetriable() || IsClosed || Shard.Now.PlusMs(pauseMs) >= deadline)
        {
            return false;
        }
        await Shard.Delay(pauseMs);
        return true;
    }

    /// <summary>
    /// Returns the time at which the broker stops throttling the connection for ordinary requests
    /// (<see cref="ConnectionLane.Prompt"/>). The time is in the past if the client is not throttled.
    /// </summary>
    internal Instant ThrottledUntil(NodeId node) => Metadata.TryAddress(node, out var address)
        ? _pool.ThrottledUntil(address, ConnectionLane.Prompt)
        : default;

    /// <summary>
    /// Sends a request to one broker, without retries. An unknown broker counts as unreachable.
    /// </summary>
    public EngineOp<RequestOutcome<TResponse>> Send<TResponse>(
        NodeId node, IRequest request, RequestOptions terms, ConnectionLane lane = ConnectionLane.Prompt)
        where TResponse : class, IResponse<TResponse>
    {
        if (!IsClosed && Metadata.TryAddress(node, out var address))
        {
            return _pool.Get(address, lane).Send<TResponse>(request, terms);
        }
        var failed = new EngineOp<RequestOutcome<TResponse>>(Shard);
        var reason = IsClosed ? CloseReason.Local : CloseReason.Unreachable;
        failed.Complete(RequestOutcome<TResponse>.Failed(RequestStatus.Closed, reason: reason));
        return failed;
    }

    /// <summary>
    /// Sends a request to any broker, cycling through them until one responds or the timeout expires. A
    /// request that may have reached a broker is sent again only if <paramref name="isRepeatable"/> is true.
    /// </summary>
    /// <param name="request">The request to send.</param>
    /// <param name="terms">The request options. The timeout covers all attempts.</param>
    /// <param name="isRepeatable">True if executing the request twice is harmless.</param>
    /// <param name="errorOf">
    /// Extracts the error code from a response. After a retriable error the response is still returned, but
    /// the next request goes to another broker.
    /// </param>
    public async EngineTask<RequestOutcome<TResponse>> SendToAny<TResponse>(
        IRequest request, RequestOptions terms, bool isRepeatable, Func<TResponse, ErrorCode>? errorOf = null)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = Shard.Now.PlusMs(terms.TimeoutMs);
        var attemptMs = isRepeatable ? Options.RequestTimeoutMs : terms.TimeoutMs;
        var failure = RequestOutcome<TResponse>.Failed(RequestStatus.TimedOut);
        while (true)
        {
            var leftMs = deadline.MsSince(Shard.Now);
            if (IsClosed || leftMs <= 0)
            {
                return IsClosed
                    ? RequestOutcome<TResponse>.Failed(RequestStatus.Closed, reason: CloseReason.Local)
                    : failure;
            }
            var asked = _brokers.Current();
            var connection = _pool.Get(asked, ConnectionLane.Prompt);
            var outcome = await connection.Send<TResponse>(
                request, terms with { TimeoutMs = long.Min(leftMs, attemptMs) });
            if (outcome.TryResponse(out var response) && errorOf?.Invoke(response).IsRetriable() == true)
            {
                await FindBrokers(deadline);
                _brokers.OnFailed(asked);
                return outcome;
            }
            if (!outcome.HasFailed || (outcome.WasSent && !isRepeatable))
            {
                _brokers.OnResponse();
                return outcome;
            }
            // Keep an earlier connection error, which says more than a timeout during the reconnect backoff.
            failure = outcome.Status == RequestStatus.Closed || outcome.WasSent ? outcome : failure;
            if (_brokers.OnFailed(asked))
            {
                if (deadline.MsSince(Shard.Now) <= Options.RetryBackoffMs
                    || failure.Reason == CloseReason.Authentication)
                {
                    return failure;
                }
                await Shard.Delay(Options.RetryBackoffMs);
            }
        }
    }

    /// <summary>
    /// Sends a request to the controller named in the metadata, or to any broker if that node is unknown or
    /// unreachable. In a KRaft cluster every broker forwards such requests.
    /// </summary>
    public async EngineTask<RequestOutcome<TResponse>> SendToController<TResponse>(
        IRequest request, RequestOptions terms)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = Shard.Now.PlusMs(terms.TimeoutMs);
        if (Metadata.UpdatedAt is null && !Options.IsOfControllers)
        {
            await Refresh(deadline);
        }
        if (Metadata.TryAddress(Metadata.Controller, out _))
        {
            var outcome = await Send<TResponse>(Metadata.Controller, request, terms);
            if (!outcome.HasFailed || outcome.WasSent)
            {
                return outcome;
            }
        }
        return await SendToAny<TResponse>(
            request, terms with { TimeoutMs = deadline.MsSince(Shard.Now) }, isRepeatable: false);
    }

    /// <summary>Closes all connections. All pending and later requests fail.</summary>
    public void Close()
    {
        if (!IsClosed)
        {
            IsClosed = true;
            _updater.Close();
            _pool.CloseAll();
        }
    }

    /// <summary>
    /// Waits for a metadata refresh after a retriable error. Returns false if the lookup result is final or
    /// the deadline passes first.
    /// </summary>
    private async EngineTask<bool> ShouldLookAgain(ErrorCode error, Instant deadline)
    {
        if (error == ErrorCode.None || !error.IsRetriable() || IsClosed)
        {
            return false;
        }
        return await Refresh(deadline) && !IsClosed && !IsLoginRefused;
    }

    /// <summary>
    /// Prefers the error of the last Metadata request, so that an unreachable cluster is not reported as a
    /// missing leader.
    /// </summary>
    private ErrorCode Explain(ErrorCode error) =>
        error.IsRetriable() && _updater.LastError != ErrorCode.None ? _updater.LastError : error;
}
