using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Models.Histories;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Runs;

/// <summary>
/// Does to the simulated machines what an operator's shell commands do to real ones. An action takes time,
/// and goes on if the operator's process is killed.
/// </summary>
internal sealed class OperatedMachines(Cluster cluster, FaultInjector faults)
{
    private const long ActionMsMax = 1_500;

    private readonly Prng _random = cluster.World.Stream("operated-machines");
    private readonly SortedSet<int> _copied = [];    // since the last start of any node

    private readonly SortedSet<int> _dead = [];

    private World World => cluster.World;

    public RottenCopies Rotten { get; } = new(cluster);

    /// <summary>Whether the node has ended by itself, and nobody has started it since.</summary>
    public bool HasDied(int node) => _dead.Contains(node);

    /// <summary>Whether an operator has stopped the node, so that no end of a fault starts it.</summary>
    public bool IsStopped(int node) => faults.Held.Contains(node);

    /// <summary>When all nodes have last been copied, with no process in between.</summary>
    public Instant? WhollyCopiedAt { get; private set; }

    /// <summary>Ends a node's process for good, as a failure of its hardware does.</summary>
    public void Kill(int node)
    {
        faults.Held.Add(node);
        _dead.Add(node);
        End(NodeAction.Stop, cluster.Machine(node).Node);
    }

    public void InstallOlderRelease(int node)
    {
        cluster.Machine(node).HasOlderRelease = true;
        if (!OlderRelease.CanRunIn(cluster.NewestMetadata))
        {
            Fail(node, $"a procedure gives node {node} a release that lacks a feature level of the cluster");
        }
    }

    public void Begin(NodeAction action, int node, Action onDone)
    {
        var machine = cluster.Machine(node);
        World.Trace.Mark(machine.Node.Id, $"operator-{action}".ToLowerInvariant());
        if (action == NodeAction.Stop)
        {
            faults.Held.Add(node);
            machine.BeginStop();
        }
        World.At(World.Now.PlusMs(_random.Between(1, ActionMsMax)), () =>
        {
            End(action, machine.Node);
            onDone();
        });
    }

    private void End(NodeAction action, SimNode machine)
    {
        switch (action)
        {
            case NodeAction.Stop when machine.Shard is not null:
                cluster.Crash(machine, CrashKind.Process);
                break;
            case NodeAction.ReplaceDisk:
                Wipe(machine);
                break;
            case NodeAction.Backup or NodeAction.Restore:
                OnCopied(machine.Id.Value);
                break;
            case NodeAction.Start:
                _copied.Clear();
                _dead.Remove(machine.Id.Value);
                faults.Held.Remove(machine.Id.Value);
                faults.Start(machine);
                break;
            default:
                break;
        }
    }

    private void OnCopied(int node)
    {
        if (cluster.Machines.TrueForAll(it => IsStopped(it.Node.Id.Value) && it.Node.Shard is null))
        {
            _copied.Add(node);
            WhollyCopiedAt = _copied.Count == cluster.Machines.Count ? World.Now : WhollyCopiedAt;
        }
    }

    /// <summary>Returns a partition of which no other replica can become the leader.</summary>
    private TopicPartition? LastCopyOn(int node)
    {
        var found =
            from topic in cluster.NewestMetadata.Topics
            from partition in topic.Partitions
            where partition.Isr.Union(partition.Elr).SequenceEqual([node])
            select (TopicPartition?)new TopicPartition(topic.Name, partition.Index);
        return found.FirstOrDefault();
    }

    private void Fail(int node, string words) =>
        World.Fail(new BrokenPromise(StopsKeepPromises.PromiseId, words), new NodeId(node));

    /// <summary>
    /// The oracles of this node's own files learn of the loss. The clients' histories do not, so every
    /// acknowledged record must still be read back, and the cluster must recover.
    /// </summary>
    private void Wipe(SimNode machine)
    {
        if (machine.Shard is not null)
        {
            Fail(machine.Id.Value, $"a procedure has replaced the disk of node {machine.Id} while it ran");
            return;
        }
        if ((LastCopyOn(machine.Id.Value) ?? Rotten.Unrepaired) is { } partition)
        {
            Fail(machine.Id.Value, $"a procedure has replaced the disk with the last copy of {partition}");
            return;
        }
        foreach (var disk in machine.Disks.ToList())
        {
            World.Damage.AddReplaced(disk, World.Now);
            disk.Wipe();
        }
        cluster.Machine(machine.Id.Value).HasNewDisks = true;
        World.Trace.Fact(machine.Id, new DisksReplaced());
    }
}
