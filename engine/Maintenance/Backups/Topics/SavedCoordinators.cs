using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Wire;

namespace Testbed.Maintenance.Backups;

/// <summary>Replays the coordinators' logs in a backup, as their leaders would.</summary>
internal sealed class SavedCoordinators(BackupObjects objects, BackupManifest manifest)
{
    /// <summary>Returns none if the backup has left the topic out.</summary>
    public List<SavedPartition> PartitionsOf(string topic) =>
        [.. manifest.Partitions.Where(it => it.Name.Topic == topic)];

    /// <summary>Returns null, or the first partition that is lacking or damaged.</summary>
    /// <param name="partitions">Partitions of one topic.</param>
    /// <param name="kind">The kind of their records.</param>
    /// <param name="stateOf">Returns the state that gets the records of a partition.</param>
    public async EngineTask<TopicPartition?> Replay(
        List<SavedPartition> partitions, CoordinatorLog kind, Func<SavedPartition, SavedState> stateOf)
    {
        var lost = partitions.Find(static it => it.Problem is not null)?.Name;
        await PieceReader.Read(objects, PieceReader.PiecesOf(partitions), (it, bytes) =>
        {
            var reader = new CoordinatorReader(objects.Shard, kind, stateOf(it.Partition));
            var next = Offset.Zero;
            if (bytes.IsEmpty || reader.Take(bytes.Span, ref next) is not null)
            {
                lost ??= it.Partition.Name;
            }
            return default;
        });
        return lost;
    }
}

/// <summary>A coordinator's state that is replayed once, from a backup.</summary>
internal abstract class SavedState : ICoordinatorState
{
    public bool IsClosed => false;

    public abstract void Replay(ICoordinatorKey key, ICoordinatorValue? value);

    public virtual void ReplayPending(ProducerId producer, ICoordinatorKey key, ICoordinatorValue? value)
    {
    }

    public virtual void ReplayMarker(ProducerId producer, bool isCommit)
    {
    }

    public void Clear() => throw new InvariantException("a backup is replayed only once");
}
