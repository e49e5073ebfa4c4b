using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Runs;

/// <summary>
/// Damages one batch on each replica but that of a node whose disk is to be replaced. No broker knows of it,
/// so only the files tell whether that disk is still needed.
/// </summary>
internal sealed class RottenCopies(Cluster cluster)
{
    private readonly StoredBatches _files = new(cluster, cluster.World.Stream("rotten-copies"));
    private readonly List<(StoredPlace Batch, byte[] Sound)> _rotten = [];
    private TopicPartition _partition;

    /// <summary>The partition of which no other replica has that batch now; otherwise null.</summary>
    public TopicPartition? Unrepaired =>
        _rotten.Count > 0 && _rotten.TrueForAll(static it => IsRotten(it.Batch)) ? _partition : null;

    public void Spoil(int node)
    {
        foreach (var replica in cluster.Machine(node).Running?.Partitions.All ?? [])
        {
            var image = cluster.NewestMetadata.Topic(replica.TopicId)?.Partitions[replica.Name.Partition];
            if (image is not { Replicas.Count: > 1 } || replica.Log.Settings.IsCompacted
                || TopicNames.IsInternal(replica.Name.Topic) || cluster.Oracles.Tiers is not null
                || _files.Batches(node, replica.Name) is not [var batch, ..])
            {
                continue;
            }
            var twins = image.Replicas.Where(id => id != node)
                .SelectMany(id => _files.Batches(id, replica.Name)).Where(it => it.Header == batch.Header)
                .ToList();
            if (twins.Count == image.Replicas.Count - 1)
            {
                _rotten.AddRange(twins.Select(static it => (it, StoredBatches.BytesOf(it))));
                twins.ForEach(it => _files.Spoil(it, _files.Flipped(it, it.Header.SizeBytes - 1)));
                _partition = replica.Name;
                cluster.World.Trace.Mark(new NodeId(node), "copies-rotten");
                return;
            }
        }
    }

    /// <summary>
    /// Puts the sound bytes back, for a procedure that has stopped before its scrub. A broker that has
    /// checked the batch just before the damage would serve it to the readers at the end of the run.
    /// </summary>
    public void Heal()
    {
        _rotten.FindAll(static it => IsRotten(it.Batch)).ForEach(it => _files.Spoil(it.Batch, it.Sound));
        _rotten.Clear();
    }

    private static bool IsRotten(StoredPlace batch) => batch.Disk.Tree.Find(batch.Path) == batch.File
        && new StoredSum().Of(batch.File, batch.Position, batch.Header) != batch.Header.Crc;
}
