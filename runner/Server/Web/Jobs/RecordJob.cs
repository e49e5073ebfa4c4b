using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Wire;

namespace Testbed.Server.Web;

/// <summary>
/// A copy or an import that runs in the node, with what it has stored and refused. Thread-safe.
/// </summary>
/// <param name="id">Chosen by the page, so that a repeated request finds the same job.</param>
/// <param name="user">Only this user may see and stop the job.</param>
/// <param name="kind">"copy", "import", or "produce" for the one record of a form.</param>
/// <param name="source">The topic that is copied; otherwise null.</param>
/// <param name="target">The topic that gets the records.</param>
internal sealed class RecordJob(string id, string user, string kind, string? source, string target)
    : IDisposable
{
    public const string Produce = "produce";

    /// <summary>A job ends beyond this, so that it can name each refused record.</summary>
    private const int RefusedMax = 10_000;

    private const int ShownMax = 10;

    /// <summary>After a stop, the records on their way get so long to be stored and counted.</summary>
    private static readonly TimeSpan StopWait = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _cancel = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<(int? Partition, long Number, string Reason)> _refused = [];
    private readonly string _started =
        DateTime.UtcNow.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
    private long _sentCount;
    private long _storedCount;
    private Exception? _failure;

    public string Id => id;

    public string User => user;

    public string Kind => kind;

    public Task Ended => _ended.Task;

    public CancellationToken Cancel => _cancel.Token;

    /// <summary>The offsets or lines that are not read yet; null until the job knows.</summary>
    public long? LeftCount { get; set; }

    public long ThrottleMs { get; set; }

    /// <summary>The partitions whose last records an open transaction has hidden.</summary>
    public IReadOnlyList<int> Uncommitted { get; set; } = [];

    public bool IsStopped { get; private set; }

    /// <summary>Whether the job may send further records.</summary>
    public bool GoesOn => !IsStopped && _failure is null;

    /// <summary>The status of a response about this job alone.</summary>
    public int Status => !Ended.IsCompleted ? 200
        : _failure is not null ? WebCall.StatusOf(_failure)
        : _refused.Count > 0 ? 422
        : 200;

    public bool Concerns(string topic) => topic == (source ?? target);

    public void OnSent(int count) => Interlocked.Add(ref _sentCount, count);

    /// <param name="partition">The record's partition in the source of a copy; null for a line.</param>
    /// <param name="number">Its offset or line.</param>
    /// <param name="result">The broker's answer.</param>
    public void OnResult(int? partition, long number, in ProduceResult result)
    {
        lock (_lock)
        {
            if (result.IsStored)
            {
                _storedCount++;
                return;
            }
            var reason = ProduceTally.Words(result);
            _refused.Add((partition, number, _refused is [.., var last]
                && last.Reason == reason ? last.Reason : reason));
            if (result.Error is not (ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp
                or ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge))
            {
                _failure ??= new CommandException(reason) { Error = result.Error };
            }
            else if (_refused.Count >= RefusedMax)
            {
                _failure ??= new CommandException($"the limit is {RefusedMax} refused records");
            }
        }
    }

    public void Stop()
    {
        lock (_lock)
        {
            if (!Ended.IsCompleted && !IsStopped)
            {
                IsStopped = true;
                _cancel.CancelAfter(StopWait);
            }
        }
    }

    public void End(Exception? failure)
    {
        lock (_lock)
        {
            _failure ??= failure;
            _ended.SetResult();
        }
    }

    /// <summary>Returns a line for each refused record.</summary>
    public List<string> Refusals(int countMax = int.MaxValue)
    {
        lock (_lock)
        {
            return
            [
                .. _refused.Order().Take(countMax).Select(static it => it.Partition is { } partition
                    ? $"offset {it.Number} of partition {partition}: {it.Reason}"
                    : $"line {it.Number}: {it.Reason}"),
            ];
        }
    }

    public object Json()
    {
        lock (_lock)
        {
            var hasEnded = Ended.IsCompleted;
            var unknown = _sentCount - _storedCount - _refused.Count;
            var isCut = LeftCount != 0 || unknown > 0;
            return new
            {
                id,
                kind,
                target,
                started = _started,
                state = !hasEnded ? (IsStopped ? "stopping" : "running")
                    : _failure is not null ? "failed"
                    : isCut ? "stopped"
                    : "done",
                stored = _storedCount,
                mayBeStored = hasEnded ? unknown : 0,
                left = hasEnded ? LeftCount : Math.Max(1, (LeftCount ?? 0) + unknown),
                refusedCount = _refused.Count,
                refused = Refusals(ShownMax),
                failure = hasEnded ? _failure?.Message : null,
                error = Status == 200 ? "" : Summary(),
                ThrottleMs,
                Uncommitted,
            };
        }
    }

    public string Summary()
    {
        lock (_lock)
        {
            var unknown = _sentCount - _storedCount - _refused.Count;
            string?[] parts =
            [
                _sentCount == 0 && _failure is not null ? null : $"{_storedCount} records were stored",
                unknown > 0 ? $"{unknown} more may be stored" : null,
                _refused.Count > 0 ? $"{_refused.Count} refused, the first at {Refusals(1)[0]}" : null,
                _refused.Exists(it => it.Reason == _failure?.Message) ? null : _failure?.Message,
            ];
            return string.Join("; ", parts.OfType<string>());
        }
    }

    /// <summary>Ends the job at once, because the node stops or forgets it.</summary>
    public void Dispose()
    {
        _cancel.Cancel();
        _cancel.Dispose();
    }
}
