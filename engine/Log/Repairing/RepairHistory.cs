using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Counts the repairs in one log directory. A repair hides the damage from clients, but the disk that has
/// caused it is still there, so the counts outlast restarts. Any code that repairs calls <see cref="Add"/>,
/// also while the node starts.
/// </summary>
/// <remarks>
/// The file is a <see cref="SealedText"/>, whose loss only resets the counts:
/// <code>
///   UNIX-MS KIND WORDS    the latest repair
///   KIND COUNT            one line for each kind
/// </code>
/// </remarks>
internal sealed class RepairHistory(IShard shard, LogDirectory directory)
{
    public const string FileName = ".repairs";

    private const int RecentMax = 100;
    private const int WordsMax = 1_000;

    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly Queue<(Instant At, CountedRepair Repair)> _recent = new();
    private readonly AsyncLock _file = new(shard);
    private bool _isRead;
    private bool _hasNews;

    /// <summary>The repairs of each <see cref="RepairKinds">kind</see> that has had one.</summary>
    public IEnumerable<KeyValuePair<string, long>> Counts => _counts;

    public CountedRepair? Latest { get; private set; }

    /// <summary>The last repairs of this process, the oldest first.</summary>
    public IEnumerable<(Instant At, CountedRepair Repair)> Recent => _recent;

    /// <param name="kind">One of <see cref="RepairKinds"/>.</param>
    /// <param name="words">What was wrong, and what has replaced it.</param>
    /// <param name="partition">The replica, if the repair concerns one.</param>
    public void Add(string kind, string words, TopicPartition? partition = null)
    {
        Invariant.Assert(RepairKinds.All.Contains(kind));
        var line = words[..int.Min(words.Length, WordsMax)].Replace('\n', ' ');
        Latest = new(kind, line, shard.WallMs) { Partition = partition };
        _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        _recent.Enqueue((shard.Now, Latest));
        if (_recent.Count > RecentMax)
        {
            _recent.Dequeue();
        }
        shard.Trace.Mark("repair-counted");
        _hasNews = true;
        _ = Store();
    }

    /// <summary>Adds the counts of earlier processes the first time, and writes what is new.</summary>
    public async EngineTask Store()
    {
        await _file.Take();
        if (!_isRead)
        {
            _isRead = true;
            AddStored(await SealedText.Read(directory, FileName));
        }
        if (_hasNews)
        {
            _hasNews = false;
            var counts = _counts.Select(static it => $"{it.Key} {it.Value}");
            var latest = $"{Latest!.WallMs} {Latest.Kind} {Latest.Words}";
            if (!await SealedText.Write(directory, FileName, [latest, .. counts]))
            {
                _hasNews = true;
            }
        }
        _file.End();
    }

    private void AddStored(string[] lines)
    {
        if (lines is [var first, ..] && first.Split(' ', 3) is [var time, var latestKind, var words]
            && long.TryParse(time, CultureInfo.InvariantCulture, out var wallMs))
        {
            Latest ??= new(latestKind, words, wallMs);
        }
        foreach (var line in lines.Skip(1))
        {
            if (line.Split(' ') is [var kind, var number]
                && long.TryParse(number, CultureInfo.InvariantCulture, out var count))
            {
                _counts[kind] = _counts.GetValueOrDefault(kind) + count;
            }
        }
    }
}

/// <summary>One repair. Its time is in Unix milliseconds.</summary>
internal sealed record CountedRepair(string Kind, string Words, long WallMs)
{
    public TopicPartition? Partition { get; init; }
}

/// <summary>The kinds of repairs, as the metrics name them.</summary>
internal static class RepairKinds
{
    /// <summary>Damaged batches were overwritten with those of another replica.</summary>
    public const string Batches = "batches";

    /// <summary>A replica was copied again.</summary>
    public const string Replica = "replica";

    /// <summary>The metadata log was written again from memory, or fetched again.</summary>
    public const string Metadata = "metadata";

    /// <summary>A leader has replaced its manifest in the object store.</summary>
    public const string Manifest = "manifest";

    /// <summary>A starting node has replaced or given up a damaged checkpoint or journal.</summary>
    public const string File = "file";

    public static IReadOnlyList<string> All => [Batches, Replica, Metadata, Manifest, File];
}
