using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>
/// Chooses the leader after an ISR change or after a broker is unfenced (KIP-966). The current leader stays
/// if it is in the ISR. Otherwise any ISR member may be elected or, if the ISR is empty, any ELR member.
/// </summary>
internal sealed class ReplicationElections(ReplicationBounds bounds)
{
    /// <summary>Returns all possible next partition states within the model's epoch limit.</summary>
    /// <param name="state">The current state, with the set of fenced brokers already updated.</param>
    /// <param name="isr">The new ISR.</param>
    /// <param name="unreliable">Replicas that may have lost records.</param>
    public List<ReplicationPartition> Next(ReplicationState state, ReplicaSet isr, ReplicaSet unreliable)
    {
        var before = state.Partition;
        var eligible = Eligible(before, isr, unreliable);
        if (isr.Has(before.Leader))
        {
            return [Decided(before, before with { Isr = isr, Eligible = eligible })];
        }
        var next = new List<ReplicationPartition>();
        foreach (var id in bounds.Nodes)
        {
            if ((isr.Count > 0 ? isr : eligible).Has(id) && !state.Fenced.Has(id))
            {
                var led = isr.With(id);
                Elect(before with { Leader = id, Isr = led, Eligible = Eligible(before, led, unreliable) });
            }
        }
        if (next.Count == 0)
        {
            Elect(before with { Leader = NodeId.None, Isr = isr, Eligible = eligible });
        }
        return next.FindAll(bounds.HasRoom);

        void Elect(ReplicationPartition elected)
        {
            var epoch = before.LeaderEpoch.Value + (elected.Leader == before.Leader ? 0 : 1);
            next.Add(Decided(before, elected with { LeaderEpoch = new LeaderEpoch(epoch) }));
        }
    }

    /// <summary>
    /// Returns the new ELR. A replica that leaves the ISR stays eligible while the ISR is too small to commit
    /// records.
    /// </summary>
    private ReplicaSet Eligible(ReplicationPartition before, ReplicaSet isr, ReplicaSet unreliable) =>
        isr.Count >= bounds.MinInSync
            ? default
            : before.Isr.Union(before.Eligible).Except(isr).Except(unreliable);

    private static ReplicationPartition Decided(ReplicationPartition before, ReplicationPartition after) =>
        after == before ? before : after with { Decision = before.Decision + 1 };
}
