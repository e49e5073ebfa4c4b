using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Sends Metadata requests, one at a time and rate limited. Wakes all waiting callers after each attempt,
/// whether it succeeded or not.
/// </summary>
internal sealed class MetadataUpdater
{
    private const short VersionMin = 4;    // first with AllowAutoTopicCreation

    private readonly IShard _shard;
    private readonly ClusterOptions _options;
    private readonly ConnectionPool _pool;
    private readonly MetadataCache _cache;
    private readonly BrokerChoice _brokers;
    private readonly Backoff _backoff;
    private readonly WaitList _waits;
    private Instant _mayRefreshAt;
    private bool _isRefreshing;
    private bool _isClosed;

    public MetadataUpdater(
        IShard shard, ClusterOptions options, ConnectionPool pool, MetadataCache cache, BrokerChoice brokers)
    {
        _shard = shard;
        _options = options;
        _pool = pool;
        _cache = cache;
        _brokers = brokers;
        _backoff = new Backoff(
            shard.Random("client.metadata-retry"), options.RetryBackoffMs, options.RetryBackoffMaxMs);
        _waits = new WaitList(shard);
    }

    /// <summary>The error of the last attempt; None after a success and before the first attempt.</summary>
    public ErrorCode LastError { get; private set; }

    /// <summary>Why the last connection failed; null if it did not.</summary>
    public CloseReason? LastFailure { get; private set; }

    /// <summary>
    /// Starts a refresh unless one is running. Completes with true when an attempt has ended, and with false
    /// at the deadline. The caller then reads the cache.
    /// </summary>
    public EngineOp<bool> Refresh(Instant deadline)
    {
        var wait = _waits.Wait(deadline);
        if (!_isRefreshing && !_isClosed)
        {
            _isRefreshing = true;
            _ = RefreshOnce();
        }
        return wait;
    }

    /// <summary>Wakes all waiting callers and sends no more requests.</summary>
    public void Close()
    {
        _isClosed = true;
        _waits.WakeAll();
    }

    /// <summary>
    /// Runs one refresh. Missing topics that may be auto-created get a separate request. The auto-creation
    /// flag applies to all topics of a request, so a shared request could recreate another topic that was
    /// just deleted.
    /// </summary>
    private async EngineTask RefreshOnce()
    {
        if (_shard.Now < _mayRefreshAt)
        {
            await _shard.Delay(_mayRefreshAt.MsSince(_shard.Now) + 1);
        }
        var idleTicks = _options.MetadataMaxIdleMs * Instant.TicksPerMs;
        _cache.DropIdle(usedBefore: new Instant(_shard.Now.Ticks - idleTicks));
        var missing = MissingTopics();
        var isCreation = missing.Count > 0 && missing.Count == _cache.UsedCount;
        var isDone = _isClosed;
        while (!isDone)
        {
            var request = isCreation
                ? _cache.NewCreateRequest(missing, out var number)
                : _cache.NewRequest(except: missing, out number);
            var terms = new RequestOptions(_options.MetadataTimeoutMs, VersionMin)
            {
                OutlastsThrottling = true,
            };
            var asked = _brokers.Current();
            var connection = _pool.Get(asked, ConnectionLane.Prompt);
            var outcome = await connection.Send<MetadataResponse>(request, terms);
            HandleResponse(outcome, number, asked);
            missing = MissingTopics();
            isDone = _isClosed || isCreation || LastError != ErrorCode.None || missing.Count == 0;
            isCreation = true;
        }
        _isRefreshing = false;
        _waits.WakeAll();
    }

    private List<string> MissingTopics() =>
        _options.AllowAutoTopicCreation ? _cache.MissingTopics() : [];

    private void HandleResponse(RequestOutcome<MetadataResponse> outcome, long number, NetworkAddress asked)
    {
        if (outcome.Status != RequestStatus.TimedOut || outcome.WasSent)
        {
            LastFailure = outcome.Status == RequestStatus.Closed ? outcome.Reason : null;
        }
        LastError = outcome.TryResponse(out var response) ? response.ErrorCode : outcome.Error;
        if (response is not null && LastError == ErrorCode.None)
        {
            _brokers.OnResponse();
            if (_cache.Apply(response, number, _shard.Now))
            {
                _brokers.OnFreshResponse();
            }
            else
            {
                _brokers.OnStaleResponse(_shard.Now);
            }
            _backoff.Reset();
            _mayRefreshAt = _shard.Now.PlusMs(_options.RetryBackoffMs);
            _pool.CloseUnusedExcept(_brokers.Candidates());
            return;
        }
        if (LastError == ErrorCode.RebootstrapRequired)
        {
            _cache.ForgetBrokers();
        }
        _mayRefreshAt = _brokers.OnFailed(asked) ? _shard.Now.PlusMs(_backoff.NextMs()) : _shard.Now;
    }
}
