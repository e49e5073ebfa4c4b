using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Runner.Web;

/// <summary>
/// Reads the committed records of a topic that match a filter. A scan can stop anywhere, and another request
/// continues it from its <see cref="Cursor"/>.
/// </summary>
internal sealed class MessageScan
{
    private const long PollMs = 250;
    private const int NewestRecordsMax = 5_000;

    private static readonly ConsumerOptions Options = new()
    {
        Isolation = IsolationLevel.ReadCommitted,
        FetchBytesMax = 4 * 1024 * 1024,
        FetchWaitMs = (int)PollMs,
    };

    private readonly WebCall _call;
    private readonly ClientSession _session;
    private readonly MessageFilter _filter;
    private readonly SortedDictionary<int, (long Next, long End)> _ranges = [];
    private Uuid _topicId;

    private MessageScan(WebCall call, ClientSession session) =>
        (_call, _session, _filter, Topic) = (call, session, new MessageFilter(call), call.Required("topic"));

    public string Topic { get; }

    /// <summary>The partitions that are left out, because they have no leader.</summary>
    public List<int> Unavailable { get; } = [];

    public long ScannedCount { get; private set; }

    /// <summary>The offsets that are not read yet.</summary>
    public long LeftCount => _ranges.Values.Sum(static it => Math.Max(0, it.End - it.Next));

    /// <summary>The topic's id, then PARTITION:NEXT:END for each partition, with commas.</summary>
    public string Cursor =>
        $"{_topicId},"
        + string.Join(',', _ranges.Select(static it => $"{it.Key}:{it.Value.Next}:{it.Value.End}"));

    /// <summary>
    /// Finds the offsets to read. The parameter `from` is oldest, newest, tail or an offset. With tail,
    /// the ends of a cursor are replaced by the present ones, and a recreated topic is read anew.
    /// </summary>
    /// <param name="call">Has the parameters.</param>
    /// <param name="session">The user's connection.</param>
    /// <param name="newestCount">How far before the end of each partition `newest` begins.</param>
    public static async Task<MessageScan> Begin(WebCall call, ClientSession session, int newestCount)
    {
        var scan = new MessageScan(call, session);
        var (only, known) = (call.Number("partition", 0, int.MaxValue), ParseCursor(call["cursor"]));
        var topic = await TopicPages.Describe(session, scan.Topic, call);
        var isTail = call["from"] == "tail";
        scan._topicId = topic.Id;
        if (call["cursor"]?.StartsWith($"{topic.Id},", StringComparison.Ordinal) == false)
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
        var back = Math.Clamp(NewestRecordsMax / partitions.Count, 1, newestCount);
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
                var end = await scan.Find(index, OffsetFinder.Latest);
                scan._ranges[index] = (isKnown ? range.Next : await scan.Start(index, end, back), end);
            }
        }
        return scan;
    }

    /// <summary>
    /// Passes the matching records to <paramref name="take"/> until it returns false, the time is over or all
    /// is read. The records are valid until the following call of <paramref name="flush"/> has completed.
    /// </summary>
    public async Task Run(TimeSpan time, Func<int, ConsumedRecord, bool> take, Func<Task> flush)
    {
        var plans = _ranges.Where(static it => it.Value.Next < it.Value.End)
            .Select(it => new ReadingPlan(new(Topic, it.Key), new Offset(it.Value.Next), null));
        var source = await PlannedSource.Begin(_session, Options, [.. plans], _call.Cancel);
        var (since, sinceProgress, wantsMore) = (Stopwatch.StartNew(), Stopwatch.StartNew(), true);
        while (wantsMore && LeftCount > 0 && since.Elapsed < time)
        {
            var (poll, left) = (await source.Poll(PollMs, _call.Cancel), LeftCount);
            if (poll.Partition is not null)
            {
                wantsMore = await Take(poll, take, source);
                await flush();
            }
            if (LeftCount < left)
            {
                sinceProgress.Restart();
            }
            else if (sinceProgress.ElapsedMilliseconds > ClientSession.QueryTimeoutMs)
            {
                throw new CommandException($"a leader of '{Topic}' does not respond");
            }
        }
    }

    private async Task<bool> Take(
        ConsumerPoll poll, Func<int, ConsumedRecord, bool> take, PlannedSource source)
    {
        var partition = poll.Partition!.Value;
        var (index, end) = (partition.Partition, _ranges[partition.Partition].End);
        if (poll.Error == ErrorCode.OffsetOutOfRange)
        {
            // Retention has overtaken the scan. The next run continues at the log start.
            var first = await Find(index, OffsetFinder.Earliest);
            _ranges[index] = (first > _ranges[index].Next ? first : end, end);
            return false;
        }
        if (poll.Error != ErrorCode.None)
        {
            throw ClientErrors.OfTopic(Topic, poll.Error);
        }
        foreach (var record in poll.Records.TakeWhile(it => it.Offset.Value < end))
        {
            ScannedCount++;
            if (_filter.IsMatch(record) && !take(index, record))
            {
                _ranges[index] = (record.Offset.Value + 1, end);
                return false;
            }
        }
        _ranges[index] = (Math.Min(end, poll.Next.Value), end);
        if (poll.Next.Value >= end)
        {
            source.Pause(partition);
        }
        return true;
    }

    private async Task<long> Start(int partition, long end, int back)
    {
        if (_call["from"] == "tail")
        {
            return end;
        }
        var first = await Find(partition, _filter.SinceMs ?? OffsetFinder.Earliest);
        return first < 0 ? end : _call["from"] switch
        {
            null or "oldest" => first,
            "newest" => Math.Max(first, end - back),
            _ => Math.Max(first, _call.Number("from")!.Value),
        };
    }

    private async Task<long> Find(int partition, long timestampMs)
    {
        var found = await _session.Run(
            it => new Admin(it).ListOffset(
                new TopicPartition(Topic, partition), timestampMs, Options.Isolation, WebCall.TimeoutMs),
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
