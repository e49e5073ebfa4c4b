using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>The model of remote.copy.lag.ms and remote.copy.lag.bytes for one leader (KIP-1241).</summary>
internal sealed class UploadWaits(AuditedReplica leader, ConfiguredValues values)
{
    private readonly long _lagMs = values.Number("remote.copy.lag.ms");
    private readonly long _lagBytes = values.Number("remote.copy.lag.bytes");

    public bool AreOff => _lagMs == 0 || _lagBytes == 0;

    public bool MustUpload(DiskSegment segment) => AreOff || IsOver(segment, leader.Log.Settings);

    /// <summary>A segment without timestamps is dated by its file, which the model does not follow.</summary>
    public bool MayUpload(Offset first) => leader.Log.LogDir.Room.IsFull
        || leader.Partition.Leading!.Followers.Any(static it => it.LacksRoom)
        || leader.Segments().Find(it => it.Base == first) is not { MaxTimestampMs: >= 0 } segment
        || leader.Settings.Append(leader.Log.Settings).Any(it => IsOver(segment, it));

    private bool IsOver(DiskSegment segment, LogSettings log)
    {
        var ageMs = leader.Machine.WallMs - segment.MaxTimestampMs;
        var laterBytes = leader.Log.Store.Segments.SkipWhile(it => it.BaseOffset <= segment.Base)
            .Sum(static it => (long)it.SizeBytes);
        return Reaches(laterBytes, _lagBytes, log.LocalRetentionBytes)
            || (segment.MaxTimestampMs >= 0
                && Reaches(ageMs < 0 ? long.MaxValue : ageMs, _lagMs, log.LocalRetentionMs));
    }

    private static bool Reaches(long value, params long[] limits) => limits.Any(it => it >= 0 && value >= it);
}
