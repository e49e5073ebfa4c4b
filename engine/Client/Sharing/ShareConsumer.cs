using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The equivalent of KafkaShareConsumer (KIP-932): takes records from a queue that it shares with the other
/// members of its group. It fetches only during a poll, because the broker locks each fetched record for a
/// limited time. Polls must not overlap. Needs Kafka 4.1 or later.
/// </summary>
public sealed class ShareConsumer
{
    private readonly ClusterClient _cluster;
    private readonly IShard _shard;
    private readonly ShareOptions _options;
    private readonly WaitList _news;
    private readonly ShareHeartbeatSender _membership;
    private readonly ShareFetcher _fetcher;
    private ShareDelivery? _polled;    // to be accepted implicitly
    private bool _isRefreshing;
    private bool _isPolling;
    private bool _isClosed;

    public ShareConsumer(ClusterClient cluster, ShareOptions options)
    {
        if (options is { GroupId: null or "" } or { PollRecordsMax: < 1 })
        {
            throw new ArgumentException("give a GroupId, and a PollRecordsMax above 0", nameof(options));
        }

        (_cluster, _shard, _options) = (cluster, cluster.Shard, options);
        _news = new WaitList(_shard);
        _membership = new ShareHeartbeatSender(cluster, options, _news.WakeAll);
        _fetcher = new ShareFetcher(cluster, options, MemberId, _news.WakeAll);
    }

    /// <summary>The member id, which the consumer chooses and never changes.</summary>
    public string MemberId => _membership.MemberId;

    /// <summary>The assigned partitions, sorted. Other members may have them too.</summary>
    public IReadOnlyList<TopicPartition> Assignment =>
        _membership.Targets(out _).ConvertAll(static it => it.Partition);

    /// <summary>The time for which the broker has locked the latest records; null before the first.</summary>
    public int? LockDurationMs => _fetcher.LockDurationMs;

    /// <summary>
    /// Replaces the subscription with one or more topics, which need not exist yet. Polls still return the
    /// records that the consumer has already acquired.
    /// </summary>
    public void Subscribe(IReadOnlyList<string> topics)
    {
        if (topics.Count == 0)
        {
            throw new ArgumentException("name at least one topic", nameof(topics));
        }

        _membership.Subscribe([.. new SortedSet<string>(topics, StringComparer.Ordinal)]);
        _news.WakeAll();
    }

    /// <summary>
    /// Sends the pending acknowledgements. Returns records of one partition as soon as there are any, an
    /// error, or an empty result after <paramref name="waitMs"/> milliseconds.
    /// </summary>
    public async EngineTask<SharePoll> Poll(long waitMs)
    {
        Invariant.Assert(!_isPolling);
        (_isPolling, _membership.PollBy) = (true, Instant.Never);
        AcceptPolled();
        var deadline = _shard.Now.PlusMs(waitMs);
        var poll = PollOnce();
        while (poll.IsNothing && !_isClosed && await _news.Wait(deadline))
        {
            poll = PollOnce();
        }

        if (_isClosed || poll is { Partition: null, IsNothing: false })
        {
            await _shard.Delay(_isClosed ? 1 : _cluster.Options.RetryBackoffMs);    // a loop must not spin
        }

        _polled = _options.IsExplicit || poll.Records.Count == 0 ? null : poll.Records[0].Delivery;
        (_isPolling, _membership.PollBy) = (false, _shard.Now.PlusMs(_options.PollIntervalMaxMs));
        return poll;
    }

    /// <summary>
    /// Acknowledges a record of any earlier poll. The next poll, commit or close sends the acknowledgement.
    /// Returns false if the record has already been accepted, released or rejected, or the consumer is
    /// closed.
    /// </summary>
    public bool Acknowledge(in ShareRecord record, AcknowledgeType type = AcknowledgeType.Accept)
    {
        if (type is < AcknowledgeType.Accept or > AcknowledgeType.Renew)
        {
            throw new ArgumentOutOfRangeException(nameof(type), "use Accept, Release, Reject or Renew");
        }

        if (type == AcknowledgeType.Renew && !_options.IsExplicit)
        {
            throw new InvalidOperationException("set ShareOptions.IsExplicit to renew locks");
        }

        var delivery = record.Delivery
            ?? throw new ArgumentException("no poll has returned this record", nameof(record));
        _fetcher.Track(delivery.Session);
        return !_isClosed && delivery.Acknowledge(record.Index, type);
    }

    /// <summary>
    /// Sends the pending acknowledgements, and waits until the brokers have stored them. The result covers
    /// all acknowledgements since the last such call. INVALID_RECORD_STATE means that a lock had expired.
    /// </summary>
    public async EngineTask<CommitResult> Commit(long timeoutMs)
    {
        var deadline = _shard.Now.PlusMs(timeoutMs);
        CommitAsync();
        while (!_fetcher.IsSettled && await _news.Wait(deadline))
        {
            _fetcher.Flush();
        }

        return _fetcher.TakeResult();
    }

    /// <summary>Sends the pending acknowledgements. See <see cref="ShareOptions.OnAcknowledged"/>.</summary>
    public void CommitAsync()
    {
        AcceptPolled();
        _fetcher.Flush();
    }

    /// <summary>
    /// Commits the pending acknowledgements, releases all other records, and leaves the group. It does not
    /// accept the last poll's records implicitly. A waiting poll returns an empty result. The
    /// <see cref="ClusterClient"/> stays open.
    /// </summary>
    public async EngineTask<CommitResult> Close(long timeoutMs = 30_000)
    {
        var deadline = _shard.Now.PlusMs(timeoutMs);
        (_isClosed, _polled) = (true, null);
        _fetcher.BeginClose();
        _news.WakeAll();
        var result = await Commit(timeoutMs);
        await _membership.Leave(_cluster.LeftMs(deadline));
        return result;
    }

    private void AcceptPolled()
    {
        if (_polled is { } delivery)
        {
            _fetcher.Track(delivery.Session);
            delivery.AcknowledgeRest(AcknowledgeType.Accept);
            _polled = null;
        }
    }

    private SharePoll PollOnce()
    {
        if (_isClosed)
        {
            return SharePoll.Nothing;
        }

        var poll = _membership.Follow();
        poll = poll.IsNothing ? _fetcher.Take() : poll;
        if (poll.IsNothing)
        {
            StartFetches();
        }

        _fetcher.Flush();
        return poll;
    }

    private void StartFetches()
    {
        var targets = _membership.Targets(out var needsMetadata);
        foreach (var led in targets.GroupBy(it => _cluster.KnownLeader(it.Partition).Leader.Node))
        {
            if (led.Key == NodeId.None)
            {
                needsMetadata = true;
            }
            else
            {
                _fetcher.Fetch(led.Key, [.. led]);
            }
        }

        if (needsMetadata && !_isRefreshing && !_cluster.IsClosed)
        {
            _ = Refresh();
        }
    }

    private async EngineTask Refresh()
    {
        _isRefreshing = true;
        await _cluster.Refresh(_shard.Now.PlusMs(_options.RequestTimeoutMs));
        _isRefreshing = false;
        _news.WakeAll();
    }
}
