using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>
/// Asks all replicas in sync for the record at one offset. This replica loses if a majority agrees on another
/// record. A majority that lacks the record proves nothing, because this may be its last copy.
/// </summary>
internal sealed class RecordVote(NodeContext node, Partition partition, Offset offset)
{
    /// <summary>Returns null if a replica does not answer.</summary>
    public async EngineTask<ReplicaVote?> Ask()
    {
        var self = node.Settings.NodeId.Value;
        if (node.ImageOf(partition) is not { } image || !image.Isr.Contains(self))
        {
            return null;
        }
        List<(int Broker, RecordSummary? Record)> answers = [];
        foreach (var broker in image.Isr.Order())
        {
            var peer = new PeerLog(node, partition, broker, image.LeaderEpoch);
            var cursor = new RecordCursor(
                node.Shard,
                broker == self ? at => PeerComparison.ReadOwn(partition, at) : peer.Read,
                offset,
                offset + 1);
            answers.Add((broker, await cursor.Peek()));
            peer.Close();
            if (cursor.HasFailed || partition.Epoch != image.LeaderEpoch)
            {
                return offset < partition.Log.StartOffset ? ReplicaVote.Agreed : null;
            }
        }
        return Count(answers, self);
    }

    private ReplicaVote Count(List<(int Broker, RecordSummary? Record)> answers, int self)
    {
        var sides = answers.GroupBy(static it => it.Record, static it => it.Broker)
            .OrderByDescending(static it => it.Count()).ToList();
        if (sides is not [var largest, _, ..])
        {
            return ReplicaVote.Agreed;
        }
        var brokers = string.Join(" and ", sides.Select(static it => string.Join(',', it)));
        return new(
            $"the replicas of {partition.Name} on the brokers {brokers} differ at offset {offset}",
            $"`testbed scrub --topic {partition.Name.Topic}` lets a majority correct a Testbed broker. "
                + "Otherwise read that record with `testbed log dump`, stop the broker that is wrong, move "
                + "the partition's directory away, and start the broker",
            IsLost: largest.Key is not null && 2 * largest.Count() > answers.Count
                && !largest.Contains(self));
    }
}
