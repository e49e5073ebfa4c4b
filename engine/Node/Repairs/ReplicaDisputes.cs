using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>
/// Follows the differences that scrubs have found. It asks the replicas again until they agree, and health
/// fails meanwhile. A replica that loses the vote is copied again.
/// </summary>
internal sealed class ReplicaDisputes(NodeContext node, ReplicaRepairs repairs)
{
    private const long AskAgainMs = 2_000;

    private readonly List<(Partition Partition, ReplicaVote Vote)> _open = [];

    public IEnumerable<NodeTrouble> Troubles => _open
        .Where(static it => !it.Partition.IsRemoved)
        .Select(static it =>
            new NodeTrouble(NodeTrouble.ReplicasDiffer, $"{it.Partition.Name}", it.Vote.Words!, it.Vote.Fix));

    public bool IsOpen(TopicPartition name) => _open.Exists(it => it.Partition.Name == name);

    /// <summary>Returns the difference in words; null if the replicas do not confirm one.</summary>
    /// <param name="partition">The own replica.</param>
    /// <param name="ask">Holds the vote. It returns null if a replica does not answer.</param>
    public async EngineTask<string?> Open(Partition partition, Func<EngineTask<ReplicaVote?>> ask)
    {
        if (await ask() is not { Words: { } words } vote)
        {
            return null;
        }
        if (!IsOpen(partition.Name))
        {
            _open.Add((partition, vote));
            node.Shard.Trace.EmitIfListening(new ReplicasDiffer(partition.Name, words, vote.Start));
            _ = Settle(partition, vote, ask);
        }
        return words;
    }

    private async EngineTask Settle(
        Partition partition, ReplicaVote? vote, Func<EngineTask<ReplicaVote?>> ask)
    {
        var pause = new DoublingPause(AskAgainMs, 30 * AskAgainMs);
        while (!partition.IsRemoved)
        {
            if (vote is not null)
            {
                repairs.OnVote(partition, vote.IsLost);
            }
            if (vote is { Words: null })
            {
                break;
            }
            await node.Shard.Delay(pause.NextMs());
            vote = await ask();
        }
        _open.RemoveAll(it => it.Partition == partition);
    }
}

/// <summary>What the replicas in sync say about one record.</summary>
/// <param name="Words">The difference; null if they agree.</param>
/// <param name="Fix">The advice if the difference stays.</param>
/// <param name="IsLost">True if this broker's replica should be copied again.</param>
internal sealed record ReplicaVote(string? Words, string Fix, bool IsLost)
{
    public static ReplicaVote Agreed => new(null, "", IsLost: false);

    /// <summary>This replica's log start offset, if that is what differs.</summary>
    public Offset? Start { get; init; }
}

/// <summary>Replicas that are in sync have different records, or this one begins too late.</summary>
internal readonly record struct ReplicasDiffer(TopicPartition Partition, string Words, Offset? Start)
    : ITraceEvent
{
    public string Name => "replicas-differ";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("words", Words);
    }
}
