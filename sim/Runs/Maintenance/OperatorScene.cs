using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Models.Histories;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>Brings about the <see cref="Danger"/> of one task, and removes what is left of it.</summary>
internal sealed class OperatorScene(
    MaintenanceStage stage, Cluster cluster, OperatorShell shell, MaintenanceTask task, Prng random)
{
    /// <summary>
    /// Enough for the nodes, and less than the tenth of a disk that the planner keeps free.
    /// </summary>
    public const long TightBytes = SimVolume.SizeBytes / 20;

    /// <summary>After this time, no broker trusts the bytes that it has written or read.</summary>
    private const long UntrustedMs = 35_000;

    /// <summary>The time in which all brokers learn of a change.</summary>
    private const long SpreadMs = 2_000;

    private bool _hasKilledTarget;

    /// <summary>Whether the task's node was a voter when the task began.</summary>
    public bool WasVoter { get; } = stage.Stops.Voters().Contains(task.Nodes[0]);

    private int Node => task.Nodes[0];

    private World World => cluster.World;

    public async EngineTask Set(ClusterQueries queries)
    {
        switch (task.Danger)
        {
            case Danger.NodeDead when shell.DeadNode is null && stage.HasJoined(Node):
                shell.LetDie(Node);
                break;
            case Danger.MoveStuck when shell.DeadNode is null && stage.CanSpare(Node):
                await MoveToDead(queries);
                break;
            case Danger.NodeBroken:
                await BreakDirectory(queries);
                break;
            case Danger.RestartBlocked when stage.Stops.Voters().Exists(id => id != Node):
                BlockRestart();
                await queries.Shard.Delay(1);
                break;
            case Danger.CopiesRotten:
                await queries.Shard.Delay(UntrustedMs);
                stage.Machines.Rotten.Spoil(Node);
                break;
            case Danger.OldNote:
                await LeaveNote(queries);
                break;
            case Danger.DiskTight
                when random.Shuffled(cluster.Brokers.Where(it => it != Node)) is [var tight, ..]:
                stage.Moves.TightBroker = tight;
                cluster.Machine(tight).LogDisks.ToList().ForEach(static it => it.Volume.Crowd(TightBytes));
                break;
            case Danger.CommandFails:
                var number = shell.CommandCount + 1 + random.Below(3 * task.Nodes.Count);
                shell.Faults.Add(new(number, (CommandEffect)random.Below(3)));
                break;
            default:
                break;
        }
    }

    public void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas)
    {
        var present = cluster.NewestMetadata.Topic(partition.Topic)?.Partitions[partition.Partition].Replicas;
        if (task.Danger == Danger.TargetDies && !_hasKilledTarget && shell.Stopped.Count == 0
            && replicas.Except(present ?? replicas).Where(stage.CanSpare).ToList() is [var target, ..])
        {
            _hasKilledTarget = true;
            World.At(World.Now, () => shell.LetDie(target));
        }
    }

    /// <summary>Call when the task has ended.</summary>
    public void Clear()
    {
        if (task.Danger == Danger.DiskTight && stage.Moves.TightBroker is { } tight)
        {
            stage.Moves.TightBroker = null;
            cluster.Machine(tight).LogDisks.ToList().ForEach(static it => it.Volume.Uncrowd());
        }
        if (task.Danger == Danger.CopiesRotten)
        {
            stage.Machines.Rotten.Heal();
        }
    }

    private void BlockRestart()
    {
        var (block, end) = (World.Node(new NodeId(Node)).RestartBlock, World.Now.PlusMs(9_000));
        block.Begin(isOfCredentials: false, World.Now);
        stage.OnDisturbedUntil(end);
        World.At(end, () => block.End(World.Now));
    }

    private async EngineTask MoveToDead(ClusterQueries queries)
    {
        shell.LetDie(Node);
        var targets = new SortedDictionary<TopicPartition, IReadOnlyList<int>?>();
        foreach (var topic in cluster.NewestMetadata.Topics)
        {
            foreach (var partition in topic.Partitions.Where(it => !it.Replicas.Contains(Node)))
            {
                targets[new(topic.Name, partition.Index)] = [.. partition.Replicas.SkipLast(1), Node];
            }
        }
        while (cluster.NewestMetadata.Broker(new NodeId(Node)) is { IsFenced: false })
        {
            await queries.Shard.Delay(SpreadMs);
        }
        await queries.Admin.Partitions.Reassign(targets, ClusterQueries.ChangeTimeoutMs);
    }

    /// <summary>The directory fails when it gets a replica of a new topic.</summary>
    private async EngineTask BreakDirectory(ClusterQueries queries)
    {
        var machine = cluster.Machine(Node);
        var metadata = machine.Setting("metadata.log.dir") ?? machine.Node.Disks[0].Name;
        if (machine.LogDisks.Count() < 2 || machine.LogDisks.Last(it => it.Name != metadata) is not { } disk)
        {
            return;
        }
        var troubles = new DiskTroubles();
        troubles.Add(static (in DiskRequest request) =>
            request.Kind == DiskRequestKind.Write ? new DiskFault(IoStatus.Failed) : DiskFault.None);
        disk.Faults = troubles;
        World.At(World.Now.PlusMs(SpreadMs), () => disk.Faults = null);    // also if the operator is killed
        int[] replicas = [Node, .. cluster.Brokers.Where(it => it != Node).Take(2)];
        var topic = new NewTopic($"broken-{World.Now.Ticks}")
        {
            Assignment = [.. Enumerable.Repeat(replicas, 4)],
        };
        await queries.Admin.CreateTopics([topic], ClusterQueries.ChangeTimeoutMs);
        await queries.Shard.Delay(SpreadMs);
        if (machine.Running?.Directories.Any(static it => it.IsOffline) == true)
        {
            World.Trace.Mark(machine.Node.Id, "node-found-broken");
        }
    }

    private async EngineTask LeaveNote(ClusterQueries queries)
    {
        var note = new ClaimEntry(ClaimEntry.Nobody, DiskProcedure.Name, Node, ClaimStep.Starting)
        {
            Detail = WasVoter ? stage.ListenerOf(Node)?.ToString() : null,
            Beat = 1,
        };
        if (await new ClaimStore(queries).Write(note) != ErrorCode.None)
        {
            return;
        }
        await queries.Shard.Delay(SpreadMs);
        if (await UnfinishedWork.Find(queries) is [] && cluster.Plan.Faults.Count == 0)
        {
            const string Words = "health does not show the note of an interrupted procedure";
            World.Fail(new BrokenPromise(HealthIsTrue.PromiseId, Words), NodeId.None);
        }
    }
}
