using System.Collections.Generic;
using System.Linq;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that stored batches obey the settings that their replica had when it appended them. <see
/// cref="DueWork"/> checks that those are the configured settings.
/// </summary>
internal static class SettingsTakeEffect
{
    public const string PromiseId = "settings";

    /// <summary>So many batches of a producer may have been validated before a change.</summary>
    private const int InFlightMax = 5;

    private const int TimeEntryBytes = 12;

    public static IEnumerable<string> Problems(AuditedReplica replica, List<DiskSegment> segments)
    {
        var runs = new Dictionary<(long Id, short Epoch), (ProduceRules? Rules, int Count)>();
        DiskSegment? previous = null;
        foreach (var segment in segments.Where(segment => segment.Base >= replica.Past.RewrittenEnd))
        {
            foreach (var batch in segment.Batches)
            {
                if (replica.Past.TermsOf(batch) is not { } terms)
                {
                    continue;
                }
                var broken = batch.Position > 0
                    ? LimitAt(replica, segment, batch.Position, batch, terms)
                    : OfEarlyRoll(replica, previous, batch, terms);
                if (batch.Header is { Producer: >= 0, Sequence: > 0 } header && terms.Rules is { } rules)
                {
                    var run = runs.GetValueOrDefault((header.Producer, header.ProducerEpoch));
                    var count = ReferenceEquals(run.Rules, rules) ? run.Count + 1 : 1;
                    runs[(header.Producer, header.ProducerEpoch)] = (rules, count);
                    broken ??= count > InFlightMax ? OfContent(replica, batch, rules) : null;
                }
                if (terms.Rules is not null && batch.Header.SizeBytes > terms.Settings.SegmentBytes)
                {
                    broken = $"its leader's segment.bytes={terms.Settings.SegmentBytes}";
                }
                if (broken is not null)
                {
                    yield return $"the batch at {batch.Base} in segment {segment.Base} breaks {broken}";
                }
            }
            previous = segment;
        }
    }

    /// <summary>Names a limit that the batch exceeds at this position of the segment.</summary>
    private static string? LimitAt(
        AuditedReplica replica, DiskSegment segment, long position, DiskBatch batch, AppendTerms terms)
    {
        var (knobs, settings) = (replica.World.Options.Knobs, terms.Settings);
        var ageMs = segment.FirstTimestampMs < 0 ? 0 : batch.Header.MaxTimestampMs - segment.FirstTimestampMs;
        return position + batch.Header.SizeBytes > settings.SegmentBytes >> knobs.SegmentHalvings
                ? $"segment.bytes={settings.SegmentBytes}"
            : ageMs > settings.SegmentMs ? $"segment.ms={settings.SegmentMs}"
            : batch.End - segment.Base > knobs.SegmentOffsets ? "the limit of relative offsets"
            : null;
    }

    /// <summary>A batch adds at most one entry to the time index, which keeps one more free.</summary>
    private static string? OfEarlyRoll(
        AuditedReplica replica, DiskSegment? previous, DiskBatch batch, AppendTerms terms)
    {
        if (terms.RolledWithRoom is not { } roomBytes || previous is not { FirstTimestampMs: >= 0 }
            || previous.End != batch.Base)
        {
            return null;
        }
        var ageMs = batch.Header.MaxTimestampMs - previous.FirstTimestampMs;
        var fits = LimitAt(replica, previous, previous.SizeBytes, batch, terms) is null
            && previous.SizeBytes + batch.Header.SizeBytes <= roomBytes
            && ageMs <= terms.Settings.SegmentMs - replica.Past.JitterMsMax
            && previous.Batches.Count + 1 < terms.Settings.SegmentIndexBytes / TimeEntryBytes;
        return fits ? "segment.bytes and segment.ms, because it fits into the segment before" : null;
    }

    private static string? OfContent(AuditedReplica replica, DiskBatch batch, ProduceRules rules)
    {
        var header = batch.Header;
        var aheadMs = header.MaxTimestampMs - replica.Machine.WallMsMax;
        return header.SizeBytes > rules.MaxMessageBytes ? $"max.message.bytes={rules.MaxMessageBytes}"
            : rules.Codec is { } codec && header.Codec != (int)codec ? $"compression.type={codec}"
            : header.HasAppendTime != (rules.TimestampType == TimestampType.LogAppendTime)
                ? $"message.timestamp.type={rules.TimestampType}"
            : aheadMs > rules.TimestampAfterMaxMs ? "message.timestamp.after.max.ms"
            : rules.IsCompacted && batch.Records.Exists(static record => record.Key is null)
                ? "cleanup.policy=compact, because a record has no key"
            : null;
    }
}
