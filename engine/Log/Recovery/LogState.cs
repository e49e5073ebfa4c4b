using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The state that recovery builds up and passes to the <see cref="PartitionLog"/>.</summary>
internal sealed class LogState(Offset startOffset)
{
    /// <summary>The log start offset.</summary>
    public Offset StartOffset { get; set; } = startOffset;

    /// <summary>The log end offset.</summary>
    public Offset EndOffset { get; set; }

    public LeaderEpochs Epochs { get; set; } = new();

    /// <summary>The epochs that are in the leader epoch checkpoint file.</summary>
    public IReadOnlyList<EpochStart> SavedEpochs { get; set; } = [];

    public ProducerStates Producers { get; set; } = new();

    /// <summary>All batches below this offset are durable.</summary>
    public Offset RecoveryPoint { get; set; }

    /// <summary>Whether the log ended below its recovery point, as after restoring a backup.</summary>
    public bool LacksRecords { get; set; }

    /// <summary>Whether all recovered batches are synced.</summary>
    public bool IsSynced { get; set; }

    /// <summary>The max timestamp of the active segment's first batch, or -1 if there is none.</summary>
    public long FirstTimestampMs { get; set; } = -1;

    /// <summary>The number of bytes truncated after the last valid batch.</summary>
    public long DroppedBytes { get; set; }

    /// <inheritdoc cref="LogOpened.KeptIn"/>
    public string? KeptIn { get; set; }

    /// <summary>Whether syncing a segment failed. The whole log directory must then go offline.</summary>
    public bool HasSyncFailed { get; set; }

    /// <summary>Why the log cannot be used; null when it can.</summary>
    public string? OfflineReason { get; set; }
}
