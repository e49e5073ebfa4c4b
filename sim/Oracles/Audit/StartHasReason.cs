using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks each log start offset, because consumers are excused from all records below it. A client must have
/// requested the deletion, or the files of a replica must show that retention allowed it.
/// </summary>
internal sealed class StartHasReason
{
    public const string PromiseId = "R1";

    private readonly Dictionary<TopicPartition, Offset> _allowed = [];

    public void Allow(TopicPartition partition, Offset start) =>
        _allowed[partition] = Offset.Max(_allowed.GetValueOrDefault(partition), start);

    /// <summary>Call before the replica deletes the segments below its new log start offset.</summary>
    public string? Judge(AuditedReplica replica, List<DiskSegment> segments, Offset start)
    {
        var name = replica.Partition.Name;
        var restBytes = segments.Sum(static segment => (long)segment.SizeBytes);
        foreach (var (segment, next) in segments.Zip(segments.Skip(1)))
        {
            restBytes -= segment.SizeBytes;
            if (next.Base > start || (next.Base > _allowed.GetValueOrDefault(name)
                && !replica.Settings.TakeLast(2).Any(one => MayExpire(replica, segment, restBytes, one))))
            {
                break;
            }
            Allow(name, next.Base);
        }
        var allowed = _allowed.GetValueOrDefault(name);
        return start <= allowed ? null
            : $"the log starts at {start}, but retention and DeleteRecords explain only {allowed}";
    }

    private static bool MayExpire(
        AuditedReplica replica, DiskSegment segment, long restBytes, LogSettings settings)
    {
        var ageMs = segment.MaxTimestampMs >= 0 ? replica.Machine.WallMsMax - segment.MaxTimestampMs
            : segment.Batches is [.., var last] && replica.Past.TermsOf(last) is { } terms
                ? replica.WallMsSinceAtMost(terms.At)
            : long.MaxValue;
        return settings.IsDeleted && ((settings.RetentionMs >= 0 && ageMs > settings.RetentionMs)
            || (settings.RetentionBytes >= 0 && restBytes >= settings.RetentionBytes));
    }
}
