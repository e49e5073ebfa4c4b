using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire.Messages;

namespace Testbed.Node.Backups;

/// <summary>A broker's part in the cut of a backup.</summary>
/// <remarks>
/// <para>
/// The ends of all partitions must be those of one instant, or a transaction could be committed in one and
/// missing in another. So the backup first lets each broker hold its high watermarks. When all have answered,
/// it reads the ends, which also ends the hold. Between the two steps was an instant at which no partition of
/// the cluster could commit. Clients only see acknowledgements that are a few milliseconds late.
/// </para>
/// <para>
/// Compaction then pauses until the backup has copied up to the cut. It would otherwise remove a value from
/// before the cut because of one after it. Both the hold and the pause end by themselves.
/// </para>
/// </remarks>
internal sealed class BackupCuts(NodeContext node)
{
    public const long PauseMs = 300_000;
    private const long HoldMs = 500;

    private readonly SortedDictionary<Uuid, Instant> _pauses = [];    // the end of each backup's pause
    private Uuid? _holder;

    public DescribeLogDirsResponseCut Respond(DescribeLogDirsRequestCut request)
    {
        var response = new DescribeLogDirsResponseCut { Id = request.Id, IsDone = true };
        switch ((CutStep)request.Step)
        {
            case CutStep.Hold:
                response.IsDone = TryHold(request.Id);
                break;
            case CutStep.Read when _holder == request.Id:
                response.Ends = [.. node.Partitions.All.Where(HasKnownEnds).Select(EndOf)];
                SetPause(request.Id, node.Shard.Now.PlusMs(PauseMs));
                Release(request.Id);
                break;
            case CutStep.Read:
                response.IsDone = false;
                break;
            case CutStep.Metadata:
                response.MetadataEnd = node.Image.AppliedEnd.Value;
                response.Metadata = new MetadataSnapshot(default, [.. ImageRecords.Of(node.Image)], null)
                    .Write(new BatchMaker(node.Shard), MetadataVersions.Of);
                break;
            default:
                Release(request.Id);
                SetPause(request.Id, default);
                break;
        }
        return response;
    }

    private bool TryHold(Uuid id)
    {
        if (_holder is not null)
        {
            return false;
        }
        (_holder, node.Self.HoldsCommits) = (id, true);
        node.Shard.Trace.Mark("commits-held");
        _ = ReleaseLater();
        return true;

        async EngineTask ReleaseLater()
        {
            await node.Shard.Delay(HoldMs);
            Release(id);
        }
    }

    private void Release(Uuid id)
    {
        if (_holder != id)
        {
            return;
        }
        (_holder, node.Self.HoldsCommits) = (null, false);
        foreach (var partition in node.Partitions.All.ToList())
        {
            partition.OnReplicasChanged();
        }
    }

    private void SetPause(Uuid id, Instant end)
    {
        _pauses[id] = end;
        node.Self.CompactsFrom = _pauses.Values.Max();
        foreach (var over in _pauses.Where(it => it.Value < node.Shard.Now).ToList())
        {
            _pauses.Remove(over.Key);
        }
    }

    /// <summary>A new leader's high watermark may be below that of the former leader (KIP-207).</summary>
    private bool HasKnownEnds(Partition partition) =>
        partition is { Leading: { } leading, Log.IsUsable: true }
        && leading.HighWatermark >= leading.EpochStart
        && node.Tiers.StartOf(partition) != Offset.None;

    private DescribeLogDirsResponseEnd EndOf(Partition partition) => new()
    {
        TopicId = partition.TopicId,
        PartitionIndex = partition.Name.Partition,
        LeaderEpoch = partition.Epoch.Value,
        StartOffset = Offset.Min(node.Tiers.StartOf(partition), partition.HighWatermark).Value,
        EndOffset = partition.HighWatermark.Value,
        SizeBytes = partition.Log.SizeBytes + (node.Tiers.Of(partition)?.Served?.SizeBytes ?? 0),
        DeleteRetentionMs =
            partition.Log.Settings.IsCompacted ? partition.Log.Settings.DeleteRetentionMs : -1,
    };
}

/// <summary>The steps of <see cref="BackupCuts"/>.</summary>
internal enum CutStep : sbyte
{
    /// <summary>
    /// Ends a hold and a pause. It does nothing else, so it also shows that the broker is ready.
    /// </summary>
    End,
    Hold,
    Read,

    /// <summary>Returns a snapshot of the broker's metadata.</summary>
    Metadata,
}
