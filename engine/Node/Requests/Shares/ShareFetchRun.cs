using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Shares;

/// <summary>
/// One ShareFetch from its stored acknowledgements to its response. It reads all partitions first, and then
/// locks the records and responds in one step. No lock can therefore end before its response is sent.
/// </summary>
internal sealed class ShareFetchRun : IAbandonable
{
    private const int EmptyResponseBytes = 20;    // the least that a fetch costs of its quota

    private readonly NodeContext _node;
    private readonly Exchange _exchange;
    private readonly ShareFetchRequest _request;
    private readonly ShareSession _session;
    private readonly ShareFetchResults _results;
    private readonly List<SharePartition> _shares = [];
    private readonly TokenBucket? _quota;
    private readonly Action _wake;
    private readonly int _bytesMax;
    private Action? _cancelDeadline;
    private bool _isDue;        // respond after the next attempt, even without records
    private bool _isRunning;    // stays true after the response
    private bool _isWoken;
    private bool _hasFailed;

    public ShareFetchRun(
        Exchange exchange, ShareFetchRequest request, ShareSession session, ShareFetchResults results)
    {
        (_exchange, _request, _session, _results) = (exchange, request, session, results);
        (_node, _wake) = (session.Queue.Node, Wake);
        _bytesMax = Math.Clamp(request.MaxBytes, 0, _node.Settings.FetchMaxBytes);
        if (exchange.Policy.Quotas is { AreSet: true } quotas
            && (_quota = quotas.OfFetch(exchange, request)) is not null)
        {
            _bytesMax = quotas.FetchLimit(_quota, _bytesMax);
        }
    }

    private bool IsWanted => _session.IsOpen && !_exchange.IsAbandoned;

    public void Start(DeadlineQueue<ShareFetchRun> deadlines)
    {
        if (!IsWanted || _request.MaxRecords <= 0 || _quota?.WaitMs(_node.Shard.Now) > 0)
        {
            Respond();
            return;
        }
        Resolve();
        _isDue |= _request.MaxWaitMs <= 0 || _shares.Count == 0;
        _exchange.SetWaiter(this);
        var deadline = deadlines.Add(_node.Shard.Now.PlusMs(Math.Max(0, _request.MaxWaitMs)), this);
        _cancelDeadline = () => deadlines.Remove(deadline);
        Wake();
    }

    public void OnDeadline()
    {
        _isDue = true;
        Wake();
    }

    public void OnAbandoned() => Wake();

    /// <summary>Finds the share partitions. A new error is reported without waiting for records.</summary>
    private void Resolve()
    {
        var all = _session.Partitions.ToList();
        var turn = _session.Turn++;
        for (var i = 0; i < all.Count; i++)
        {
            var (at, told) = all[(int)((turn + i) % all.Count)];
            if (_session.Queue.FindLed(at, _exchange.Access, out var error) is { } led)
            {
                _shares.Add(_session.Queue.FindOrAdd(at, led));
                _shares[^1].Watch(_wake);
            }
            if (error != ErrorCode.None || told != error)
            {
                _session.Partitions[at] = _results.Of(at).ErrorCode = error;
                _isDue |= error != ErrorCode.None && told != error;
            }
        }
    }

    private void Wake()
    {
        _isWoken = true;
        if (!_isRunning)
        {
            _ = Attempt();
        }
    }

    private async EngineTask Attempt()
    {
        _isRunning = true;
        var isDone = false;
        while (_isWoken && !isDone)
        {
            _isWoken = false;
            var isLast = _isDue;
            var reads = IsWanted && (isLast || await HasMinBytes()) ? await ReadAll() : [];
            isDone = !IsWanted || Acquire(reads) || isLast || _hasFailed
                || _shares.Exists(static it => it.IsClosed);
            if (isDone)
            {
                Respond();
            }
            reads.ForEach(static it => it.Read.End());
        }
        _isRunning = isDone;
    }

    private async EngineTask<bool> HasMinBytes()
    {
        var missing = (long)Math.Min(_request.MinBytes, _bytesMax);
        if (missing <= 1)
        {
            return true;
        }
        foreach (var share in _shares)
        {
            if (missing > 0 && share.FindNextOffset() is { } from)
            {
                var slice = await share.Partition.Log.Read(new(from), share.Bound, (int)missing, true);
                var mayGrow = slice is { SizeBytes: > 0, IsLimited: false, IsInOlderSegment: false };
                missing = mayGrow ? missing - slice.SizeBytes : 0;
                slice.Release();
            }
        }
        return missing <= 0;
    }

    private async EngineTask<List<(SharePartition Share, ShareRead Read)>> ReadAll()
    {
        var reads = new List<(SharePartition, ShareRead)>();
        var (records, bytes) = (0L, 0);
        foreach (var share in _shares)
        {
            if (records < _request.MaxRecords && bytes <= _bytesMax && share.FindNextOffset() is { } from)
            {
                var read = new ShareRead(_node.Shard, share, from);
                reads.Add((share, read));
                var error = await read.Run(_request.MaxRecords - records, _bytesMax - bytes, bytes == 0);
                if (error != ErrorCode.None)
                {
                    _results.Of(share).ErrorCode = error;
                    _hasFailed = true;
                }
                (records, bytes) = (records + read.FreeCount, bytes + read.SizeBytes);
            }
        }

        // The batches may all be hidden, and the partitions that were left out will not call again.
        _isWoken |= bytes > 0;
        return reads;
    }

    /// <summary>Returns true if the member has got records.</summary>
    private bool Acquire(List<(SharePartition Share, ShareRead Read)> reads)
    {
        var isStrict = _request.ShareAcquireMode == ShareFetchHandler.RecordLimit;
        var left = (long)_request.MaxRecords;
        foreach (var (share, read) in reads)
        {
            var (ranges, records) = read.Acquire(new(_session.Member, left, _request.BatchSize, isStrict));
            if (ranges.Count > 0)
            {
                left -= ranges.Sum(static it => it.Count);
                _results.Deliver(share, ranges, records);
            }
        }
        return left < _request.MaxRecords;
    }

    private void Respond()
    {
        _cancelDeadline?.Invoke();
        foreach (var share in _shares)
        {
            share.Unwatch(_wake);
            if (share.IsClosed && _session.IsOpen)
            {
                _results.Of(share).ErrorCode = ErrorCode.NotLeaderOrFollower;
            }
        }
        if (_quota is not null)
        {
            _exchange.Policy.Quotas!.Charge(_exchange, _quota, Math.Max(_results.Bytes, EmptyResponseBytes));
        }
        _exchange.Respond(_results.ToResponse(_session.Queue));
    }
}
