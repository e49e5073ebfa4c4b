using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Server.Web;

/// <summary>
/// Reads the committed records of a topic that match a filter. A scan can stop anywhere, and another request
/// continues it from its <see cref="Cursor"/>.
/// </summary>
internal sealed class MessageScan
{
    private const int RetryMs = 250;
    private const int NewestRecordsMax = 5_000;

    private readonly WebCall _call;
    private readonly ClientSession _session;
    private readonly MessageFilter _filter;
    private readonly SortedDictionary<int, (long Next, long End)> _ranges = [];
    private readonly ByteBuffer _window = new(new BufferPool(retainedBytesMax: 0, poison: false));
    private Uuid _topicId;
    private (int Partition, FetchResponsePartitionData? Batches) _fetched;    // a run may stop within them

    private MessageScan(WebCall call, ClientSession session, MessageFilter filter) =>
        (_call, _session, _filter, Topic) = (call, session, filter, call.Required("topic"));

    public int RecordBytesMax { get; set; } = WebLimits.RecordBytes;

    public string Topic { get; }

    /// <summary>The partitions that are left out, because they have no leader.</summary>
    public List<int> Unavailable { get; } = [];

    /// <summary>The partitions whose last records are hidden by an open transaction.</summary>
    public List<int> Uncommitted { get; } = [];

    /// <summary>The offsets that `newest` reads in each partition; null if it leaves out none.</summary>
    public int? Depth { get; private set; }

    public ScanFetcher Fetcher => field ??= new(_call, _session);

    /// <summary>Gets the message about a record that is too large. By default the scan fails.</summary>
    public Action<string> OnTooLarge { get; set; } = static problem => throw new CommandException(problem);

    public long ScannedCount { get; private set; }

    /// <summary>The offsets that are not read yet.</summary>
    public long LeftCount =>
        long.CreateSaturating(_ranges.Values.Sum(static it => (decimal)Math.Max(0, it.End - it.Next)));

    /// <summary>The topic's id, then PARTITION:NEXT:END for each partition, with commas.</summary>
    public string Cursor =>
        $"{_topicId},"
        + string.Join(',', _ranges.Select(static it => $"{it.Key}:{it.Value.Next}:{it.Value.End}"));

    /// <summary>
    /// Finds the offsets to read. The parameter `from` is oldest, newest, tail, cursor or an offset, and
    /// `last` is an offset. With tail, the ends of a cursor are replaced by the present ones, and a recreated
    /// topic is read anew. With cursor, only its ranges are read.
    /// </summary>
    public static async Task<MessageScan> Begin(WebCall call, ClientSession session, MessageFilter filter)
    {
        var scan = new MessageScan(call, session, filter);
        var cursor = call.Unbounded("cursor");
        var (only, known) = (call.Number("partition", 0, int.MaxValue), ParseCursor(cursor));
        var topic = await TopicPages.Describe(session, scan.Topic, call);
        var isTail = call["from"] == "tail";
        scan._topicId = topic.Id;
        if (cursor?.StartsWith($"{topic.Id},", StringComparison.Ordinal) == false)
        {
            known = isTail
                ? topic.Partitions.ToDictionary(static it => it.Index, static _ => (0L, 0L))
                : throw new CommandException($"topic '{scan.Topic}' was created again; start anew");
        }
        var partitions = topic.Partitions.Where(it => only is null || it.Index == only).ToList();
        if (partitions.Count == 0)
        {
            throw new CommandException($"topic '{scan.Topic}' has no partition {only}");
        }
        var back = Math.Clamp(NewestRecordsMax / partitions.Count, 1, RecordPage.RecordsMax);
        foreach (var partition in partitions)
        {
            var (index, isKnown) = (partition.Index, known.TryGetValue(partition.Index, out var range));
            if (isKnown && !isTail)
            {
                scan._ranges[index] = range;
            }
            else if (partition.Leader == NodeId.None)
            {
                scan.Unavailable.Add(index);
                if (isKnown)
                {
                    scan._ranges[index] = (range.Next, range.Next);
                }
            }
            else
            {
                // This end comes first, so that new records do not look like an open transaction.
                var written = await scan.Find(index, OffsetFinder.Latest, IsolationLevel.ReadUncommitted);
                var end = await scan.Find(index, OffsetFinder.Latest);
                var limit = call.Number("last", max: long.MaxValue - 1) + 1 ?? long.MaxValue;
                scan.Uncommitted.AddRange(end < Math.Min(written, limit) ? [index] : []);
                end = Math.Min(end, limit);
                scan._ranges[index] = (isKnown ? range.Next : await scan.Start(index, end, back), end);
            }
        }
        return scan;
    }

    /// <summary>
    /// Like <see cref="Begin"/>, for an export or a copy, which must not leave out a partition.
    /// </summary>
    public static async Task<MessageScan> BeginWhole(
        WebCall call, ClientSession session, RecordSchemas schemas)
    {
        var scan = await Begin(call, session, new(call, schemas));
        scan.RecordBytesMax = WebLimits.FetchBytes;    // only a search keeps copies of the JSON
        return scan.Unavailable is [var lost, ..]
            ? throw new CommandException($"partition {lost} has no leader, so its records would be missing")
            : scan;
    }

    /// <summary>
    /// Passes the matching records to <paramref name="take"/> until it returns false, the time is over or all
    /// is read. Waiting for a quota counts as time.
    /// </summary>
    public async Task Run(TimeSpan time, Func<ScannedRecord, bool> take)
    {
        var (since, wantsMore) = (Stopwatch.StartNew(), true);
        Task<ScannedRecord?>? waiting = null;    // for a schema; the decoder stops after this record

        // Short ranges come first, so that one busy partition cannot hide the others from a live tail.
        foreach (var index in _ranges.Keys.OrderBy(it => _ranges[it].End - _ranges[it].Next).ToList())
        {
            var decoder = new ScanDecoder(
                new(Topic, index), _window, RecordBytesMax,
                (offset, it) => (wantsMore = Take(index, offset, it)) && HasTime());
            while (wantsMore && _ranges[index].Next < _ranges[index].End && HasTime())
            {
                await (Fetcher.ThrottleMs > 0
                    ? Task.Delay((int)Math.Min(Fetcher.ThrottleMs, RetryMs), _call.Cancel)
                    : ReadNext(index, decoder, HasTime));
                if (waiting is not null)
                {
                    since.Stop();    // otherwise each run reads only one record while the registry is down
                    wantsMore = await waiting is not { } match || take(match);
                    waiting = null;
                    since.Start();
                }
            }
        }
        _call.Cancel.ThrowIfCancellationRequested();

        bool HasTime() => since.Elapsed < time && !_call.Cancel.IsCancellationRequested;

        bool Take(int index, long offset, ConsumedRecord? read)
        {
            ScannedCount++;
            if (read is not { } record)
            {
                OnTooLarge(TooLarge("record", index, offset, RecordBytesMax));
                return true;
            }
            var selecting = _filter.Select(new(index, record));
            if (selecting.IsCompletedSuccessfully)
            {
                return selecting.GetAwaiter().GetResult() is not { } match || take(match);
            }
            waiting = selecting.AsTask();
            return false;
        }
    }

    private async Task ReadNext(int index, ScanDecoder decoder, Func<bool> hasTime)
    {
        var (next, end) = _ranges[index];
        if (_fetched.Partition == index && _fetched.Batches is { } kept
            && decoder.Read(kept, next, end, hasTime) is var further && further > next)
        {
            _ranges[index] = (further, end);
            return;
        }
        var data = await Fetcher.Fetch(new(Topic, index), next);
        _fetched = (index, data);
        var reached = data?.ErrorCode switch
        {
            null => next,
            ErrorCode.None => decoder.Read(data!, next, end, hasTime),
            ErrorCode.OffsetOutOfRange => Math.Clamp(await Find(index, OffsetFinder.Earliest), next, end),
            ErrorCode.MessageTooLarge =>
                throw new CommandException(TooLarge("batch", index, next, WebLimits.FetchBytes)),
            { } error => throw ClientErrors.OfTopic(Topic, error),
        };
        _ranges[index] = (reached, end);
        if (data is not null && reached == next)
        {
            // A new leader may not know yet that the records are committed.
            await (await Find(index, OffsetFinder.Latest) > next
                ? Task.Delay(RetryMs, _call.Cancel)
                : throw new CommandException($"partition {index} no longer has offset {next}; start anew"));
        }
    }

    private static string TooLarge(string what, int partition, long offset, int limit) =>
        $"the {what} at offset {offset} of partition {partition} is larger than the console's limit of "
            + $"{limit} bytes; read it with testbed consume, or give the node more memory";

    private async Task<long> Start(int partition, long end, int back)
    {
        if (_call["from"] is "tail" or "cursor")
        {
            return end;
        }
        var first = await Find(partition, _filter.SinceMs ?? OffsetFinder.Earliest);
        Depth = _call["from"] == "newest" && first >= 0 && end - back > first ? back : Depth;
        return first < 0 ? end : _call["from"] switch
        {
            null or "oldest" => first,
            "newest" => Math.Max(first, end - back),
            _ => Math.Max(first, _call.Number("from")!.Value),
        };
    }

    private async Task<long> Find(
        int partition, long timestampMs, IsolationLevel isolation = IsolationLevel.ReadCommitted)
    {
        var found = await _session.Run(
            it => new Admin(it).ListOffset(
                new TopicPartition(Topic, partition), timestampMs, isolation, WebCall.TimeoutMs),
            _call.Cancel);
        return found.Error == ErrorCode.None
            ? found.Offset.Value
            : throw ClientErrors.OfTopic(Topic, found.Error);
    }

    private static Dictionary<int, (long Next, long End)> ParseCursor(string? cursor)
    {
        var ranges = new Dictionary<int, (long Next, long End)>();
        var parts = cursor?.Split(',', StringSplitOptions.RemoveEmptyEntries);
        if (parts is not null && !Uuid.TryParse(parts.FirstOrDefault(""), out _))
        {
            throw WebCall.Refusal(400, "the cursor does not start with a topic id");
        }
        foreach (var part in parts?.Skip(1) ?? [])
        {
            var numbers = part.Split(':').Select(
                static it => long.TryParse(it, CultureInfo.InvariantCulture, out var number) ? number : -1);
            if (numbers.ToList()
                is not [>= 0 and <= int.MaxValue and var index, >= 0 and var next, >= 0 and var end])
            {
                throw WebCall.Refusal(400, "the cursor is malformed");
            }
            ranges[(int)index] = (next, end);
        }
        return ranges;
    }
}
