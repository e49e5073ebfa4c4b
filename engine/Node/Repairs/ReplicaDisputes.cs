using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>
/// Settles the differences that comparisons have found. All replicas in sync are asked for the record, and
/// this one is copied again if a majority agrees on another answer. Until the answers are equal, health
/// fails.
/// </summary>
internal sealed class ReplicaDisputes(NodeContext node, ReplicaRepairs repairs)
{
    private const long AskAgainMs = 2_000;

    private readonly List<(Partition Partition, string Words)> _open = [];

    public IEnumerable<NodeTrouble> Troubles =>
        _open.Where(static it => !it.Partition.IsRemoved).Select(static it => new NodeTrouble(
        NodeTrouble.ReplicasDiffer,
        $"{it.Partition.Name}",
        it.Words,
        $"`testbed scrub --topic {it.Partition.Name.Topic}` lets a majority correct a Testbed broker. "
            + "Otherwise "
            + "read that record with `testbed log dump`, stop the broker that is wrong, move the partition's "
            + "directory away, and start the broker"));

    public bool IsOpen(TopicPartition name) => _open.Exists(it => it.Partition.Name == name);

    /// <summary>Returns the difference in words; null if the replicas do not confirm it.</summary>
    public async EngineTask<string?> Open(Partition partition, Offset offset)
    {
        if (await Ask(partition, offset) is not { Count: > 1 } sides)
        {
            return null;
        }
        var brokers = string.Join(" and ", sides.Select(static it => string.Join(',', it.Brokers)));
        var words = $"the replicas of {partition.Name} on the brokers {brokers} differ at offset {offset}";
        if (!IsOpen(partition.Name))
        {
            _open.Add((partition, words));
            node.Shard.Trace.EmitIfListening(new ReplicasDiffer(partition.Name, words));
            _ = Settle(partition, offset, sides);
        }
        return words;
    }

    private async EngineTask Settle(Partition partition, Offset offset, List<Side>? sides)
    {
        var pause = new DoublingPause(AskAgainMs, 30 * AskAgainMs);
        while (!partition.IsRemoved && sides is not { Count: <= 1 })
        {
            if (sides is not null && IsOutvoted(sides))
            {
                repairs.OnOutvoted(partition);
            }
            await node.Shard.Delay(pause.NextMs());
            sides = await Ask(partition, offset);
        }
        _open.RemoveAll(it => it.Partition == partition);
    }

    /// <summary>
    /// Returns the brokers grouped by their answer, the largest group first; null if one does not answer.
    /// </summary>
    private async EngineTask<List<Side>?> Ask(Partition partition, Offset offset)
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
                return offset < partition.Log.StartOffset ? [] : null;
            }
        }
        var sides = answers.GroupBy(static it => it.Record, static it => it.Broker);
        return
        [
            .. sides.Select(static it => new Side([.. it], HasRecord: it.Key is not null))
                .OrderByDescending(static it => it.Brokers.Count),
        ];
    }

    /// <summary>A majority that lacks the record proves nothing, because this may be its last copy.</summary>
    private bool IsOutvoted(List<Side> sides) => sides[0] is { HasRecord: true, Brokers: var largest }
        && 2 * largest.Count > sides.Sum(static it => it.Brokers.Count)
        && !largest.Contains(node.Settings.NodeId.Value);

    private sealed record Side(List<int> Brokers, bool HasRecord);
}

/// <summary>Replicas that are in sync have different records.</summary>
internal readonly record struct ReplicasDiffer(TopicPartition Partition, string Words) : ITraceEvent
{
    public string Name => "replicas-differ";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("words", Words);
    }
}
