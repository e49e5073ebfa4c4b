using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>The facts about a replica that its files do not show. They outlast restarts.</summary>
internal sealed class ReplicaPast
{
    private readonly Dictionary<(Offset Base, uint Crc), AppendTerms> _appends = [];

    /// <summary>The segments below the log start offset. Producer snapshots still cover them.</summary>
    public SortedList<Offset, DiskSegment> Deleted { get; } = [];

    /// <summary>Segments below this offset may have been written by compaction.</summary>
    public Offset RewrittenEnd { get; set; }

    /// <summary>The highest offset to which a truncation or a crash has cut the log.</summary>
    public Offset TruncatedEndMax { get; set; }

    /// <summary>The shortest idle time after which the replica could forget a producer.</summary>
    public long ExpirationMsMin { get; set; } = long.MaxValue;

    /// <summary>The highest file.delete.delay.ms that the replica has had.</summary>
    public long DeleteDelayMsMax { get; set; }

    /// <summary>The highest segment.jitter.ms that the replica has had.</summary>
    public long JitterMsMax { get; set; }

    /// <summary>The end of the latest appended batch.</summary>
    public Offset AppendedEnd { get; private set; }

    public void OnAppended(in BatchAppended batch, AppendTerms terms)
    {
        _appends[(batch.BaseOffset, batch.Crc)] = terms;
        AppendedEnd = batch.EndOffset;
    }

    /// <summary>Returns null for a batch that this replica's compaction has changed.</summary>
    public AppendTerms? TermsOf(DiskBatch batch) =>
        _appends.GetValueOrDefault((batch.Base, batch.Header.Crc));
}

/// <summary>The time and the settings of an append. Only a leader has rules for produced batches.</summary>
internal sealed record AppendTerms(Instant At, LogSettings Settings, ProduceRules? Rules)
{
    /// <summary>If the log has rolled for this batch, the size to which its disk limited segments.</summary>
    public long? RolledWithRoom { get; private init; }

    public static AppendTerms Of(Partition replica, Instant now)
    {
        var (log, room) = (replica.Log, replica.Log.LogDir.Room);
        var roomBytes = log.Settings.IsPruned ? room.ShareSegmentBytesMax : room.SegmentBytesMax;
        return new(now, log.Settings, replica.IsLeader ? replica.Settings.Produce : null)
        {
            RolledWithRoom = log.HasRolledForLastBatch ? roomBytes : null,
        };
    }
}
