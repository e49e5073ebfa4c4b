using System;
using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Linq;
using System.Runtime.CompilerServices;
using Testbed.Foundation;
using Testbed.Node.DeadLetters;
using Testbed.Node.Shares;

namespace Testbed.Server.Monitoring;

/// <summary>Counts acknowledgements, expired locks and dead letters. Only the shard writes.</summary>
internal sealed class ShareMeters
{
    private readonly long[] _verdicts = new long[(int)ShareVerdict.Renew + 1];
    private readonly ConcurrentDictionary<string, LetterCounts> _letters = new(StringComparer.Ordinal);
    private long _expiredLocks;

    public void AddTo(Meter meter)
    {
        meter.CreateObservableCounter(
            "testbed.share.acknowledgements",
            () => _verdicts.Select(static (count, i) => NodeMeters.Of(count, ("type", $"{(ShareVerdict)i}"))),
            description: "Records that members of share groups have acknowledged.");
        meter.CreateObservableCounter(
            "testbed.share.locks.expired", () => _expiredLocks, description: "Records whose lock expired.");
        OfGroups("records.dropped", "Records given up at the delivery limit.", static it => it.Dropped);
        OfGroups("dead.letters", "Records written to a dead-letter topic.", static it => it.Written);
        OfGroups("dead.letters.uncopied", "Dead letters without a wanted copy.", static it => it.Uncopied);
        OfGroups("dead.letter.writes", "Attempts to write dead letters.", static it => it.Writes);
        OfGroups("dead.letter.failures", "Failed attempts to write dead letters.", static it => it.Failures);

        void OfGroups(string name, string text, Func<LetterCounts, long> read) =>
            meter.CreateObservableCounter(
                "testbed.share." + name,
                () => _letters.Select(it => NodeMeters.Of(read(it.Value), ("group", it.Key))),
                description: text);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]    // only one case remains for each type
    public void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        switch (happened)
        {
            case ShareRecordsAcknowledged it:
                foreach (var (first, end, verdict) in it.Verdicts)
                {
                    _verdicts[(int)verdict] = unchecked(_verdicts[(int)verdict] + end - first);
                }
                break;
            case ShareLocksExpired it:
                _expiredLocks += it.Count;
                break;
            case ShareRecordsDropped it:
                LettersOf(it.Group).Dropped += it.End - it.First;
                break;
            case DeadLettersWritten it:
                LettersOf(it.Group).Written += it.Count;
                LettersOf(it.Group).Writes++;
                break;
            case DeadLettersUncopied it:
                LettersOf(it.Group).Uncopied += it.Count;
                break;
            case DeadLetterWriteFailed it:
                LettersOf(it.Group).Writes++;
                LettersOf(it.Group).Failures++;
                break;
        }
    }

    private LetterCounts LettersOf(string group) => _letters.GetOrAdd(group, static _ => new());

    private sealed class LetterCounts
    {
        public long Dropped { get; set; }

        public long Written { get; set; }

        public long Uncopied { get; set; }

        public long Writes { get; set; }

        public long Failures { get; set; }
    }
}
