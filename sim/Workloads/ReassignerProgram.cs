using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A workload that reassigns partitions (KIP-455) one at a time while they are in use, and sometimes reverts
/// a reassignment at once. <see cref="Oracles.ReplicasAreAlike"/> checks that pending reassignments complete
/// after all faults end.
/// </summary>
internal sealed class ReassignerProgram(
    ClientContext client, ExpectedTopic topic, ReassignerPlan plan, IReadOnlyList<int> brokers)
{
    private const int TimeoutMs = 2_000;
    private const int CancelsOneIn = 3;
    private const int RevertsOneIn = 3;
    private const int RevertMsMax = 10;

    private readonly SortedDictionary<int, Move> _moves = [];    // last requested move, by partition

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        while (client.Expected.IsWorkTime)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            var partitions = client.Expected.Oracles.NewestMetadata.Topic(topic.Name)?.Partitions ?? [];
            if (partitions.ElementAtOrDefault(random.Below(topic.Plan.Partitions)) is { } partition
                && client.Expected.TryTakeTurn())
            {
                Look(partition);
                await Ask(partition, random);
            }
        }
    }

    private void Look(PartitionImage partition)
    {
        if (!partition.IsReassigned
            && _moves.Remove(partition.Index, out var move)
            && partition.Replicas.SequenceEqual(move.Replicas))
        {
            client.Shard.Trace.Mark(move.IsBack ? "client.reassignment-cancelled" : "client.reassigned");
        }
    }

    /// <summary>
    /// Requests or cancels a reassignment. Usually skips a partition that is being reassigned.
    /// </summary>
    private async EngineTask Ask(PartitionImage partition, Prng random)
    {
        if (partition.IsReassigned && !random.Chance(1, CancelsOneIn))
        {
            return;
        }
        var isBack = partition.IsReassigned && random.Chance(2, 3);
        List<int> replicas = isBack ? [.. Reassignment.Original(partition)] : Others(partition, random);
        if (replicas.SequenceEqual(partition.Replicas))
        {
            return;
        }
        _moves[partition.Index] = new Move(replicas, isBack);
        await Send(partition.Index, isBack ? null : replicas);
        if (!isBack && random.Chance(1, RevertsOneIn))
        {
            await client.Shard.Delay(random.Between(0, RevertMsMax));
            await Send(partition.Index, [.. Reassignment.Original(partition)]);
        }
    }

    private async EngineTask Send(int partition, List<int>? replicas)
    {
        client.Expected.Oracles.RequestedMoves.Add((new(topic.Name, partition), replicas ?? []));
        var reassignment = new AlterPartitionReassignmentsRequestReassignablePartition
        {
            PartitionIndex = partition,
            Replicas = replicas,
        };
        var request = new AlterPartitionReassignmentsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics = [new() { Name = topic.Name, Partitions = [reassignment] }],
        };
        _ = await client.Cluster.SendToController<AlterPartitionReassignmentsResponse>(
            request, new RequestOptions(TimeoutMs));
    }

    /// <summary>
    /// Adds, removes or replaces one replica at random. Never goes below min.insync.replicas, because the
    /// number of tolerated crashes is derived from it.
    /// </summary>
    private List<int> Others(PartitionImage partition, Prng random)
    {
        var replicas = Reassignment.Original(partition).ToList();
        var absent = brokers.Except(replicas).ToList();
        var replicasMin = topic.Plan.Number("min.insync.replicas") ?? 1;
        var grows = absent.Count > 0 && random.Chance(2, 3);
        if (replicas.Count > (grows ? replicasMin - 1 : replicasMin) && random.Chance(2, 3))
        {
            replicas.RemoveAt(random.Below(replicas.Count));
        }
        if (grows)
        {
            replicas.Insert(random.Below(replicas.Count + 1), absent[random.Below(absent.Count)]);
        }
        return replicas;
    }

    /// <summary>A requested reassignment.</summary>
    /// <param name="Replicas">The target replicas.</param>
    /// <param name="IsBack">True if the request cancels an earlier reassignment.</param>
    private sealed record Move(IReadOnlyList<int> Replicas, bool IsBack);
}
