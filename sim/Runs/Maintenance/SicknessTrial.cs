using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Strict;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V11 in a recovered cluster. One or two brokers are frozen, or their disks hang. A write
/// with acks=all must then succeed in time, both in a partition that they lead and in one that they follow.
/// If their disks are only slow, they must leave those ISRs, although the others are slightly slow too.
/// </summary>
/// <remarks>
/// The limit is 5 s, or 12 s if that node was the active controller. Timeouts that the plan sets are added.
/// </remarks>
internal sealed class SicknessTrial(
    MaintenanceStage stage, Cluster cluster, ClientContext client, Instant until)
{
    public const string PromiseId = "V11";
    private const string Topic = "sickness";
    private const long BrokerMs = 5_000;
    private const long ControllerMs = 12_000;
    private const long SlownessMs = 10_000;    // a broker judges its delays over three windows
    private const long SlowMs = 300;
    private const long SlightMs = 40;
    private const long PauseMs = 250;
    private const long TimeoutMs = 1_000;

    private Instant?[] _sentAt = [];    // of each partition's last acknowledged write
    private bool _isOver;

    private World World => cluster.World;

    private IEnumerable<PartitionImage> Partitions => cluster.NewestMetadata.Topic(Topic)?.Partitions ?? [];

    public void Run(int sick, HealthWatcherPlan plan)
    {
        var active =
            cluster.NewestMetadata.Brokers.Where(static it => it.IsActive).Select(static it => it.Id.Value);
        StarveIdleBroker(active);
        if (!active.Contains(sick)
            || active.Where(id => id != sick).ToList() is not [var second, var third, .. var rest]
            || !CanSpare([sick]) || !HasUsualSettings())
        {
            return;
        }
        int[] all = plan.HasTwoSick && rest is [.., var last] && CanSpare([sick, last])
            ? [sick, last]
            : [sick];
        int[][] replicas = [.. all.SelectMany(id => (int[][])[[id, second, third], [second, third, id]])];
        _sentAt = new Instant?[replicas.Length];
        client.Shard.Post(new ClosureWork(() => _ = Write(replicas)), 0);
        if (AwaitWrites(World.Now.PlusMs(BrokerMs)))
        {
            var limitMs = all.Max(id => LimitMs(cluster.Machine(id))) + (plan.IsSlow ? SlownessMs : 0);
            var end = World.Now.PlusMs(limitMs);
            World.Promises.Count(PromiseId);
            if ((plan.IsSlow ? TrySlow(all, end) : TryStalled(all, plan.IsFrozen, end)) is { } words
                && end < until)
            {
                World.Fail(new BrokenPromise(PromiseId, $"{words} for {limitMs} ms"), new NodeId(sick));
            }
            _isOver = true;
            World.Trace.Mark(new NodeId(sick), all is [_] ? "sickness-passed" : "two-sicknesses-passed");
            World.RunUntil(Instant.Min(end, until));
        }
        _isOver = true;
    }

    /// <summary>
    /// Gives a broker that shares no partition little processor time, as a busy machine does. It has nothing
    /// to hand over, so <see cref="ReportedSickness"/> forbids its demotion.
    /// </summary>
    private void StarveIdleBroker(IEnumerable<int> active)
    {
        var sharing = cluster.NewestMetadata.Topics.SelectMany(static it => it.Partitions)
            .Where(static it => it.Replicas.Count > 1).SelectMany(static it => it.Replicas);
        if (active.Except(sharing).Where(id => CanSpare([id])).ToList() is [var idle, ..])
        {
            var end = Instant.Min(World.Now.PlusMs(SlownessMs), until);
            while (World.Now < end && World.Violation is null)
            {
                cluster.Machine(idle).Node.Pause(World.Now.PlusMs(2 * SlowMs));
                World.RunUntil(Instant.Min(World.Now.PlusMs((2 * SlowMs) + SlightMs), until));
            }
        }
    }

    /// <summary>Whether a quorum remains, and a replica of each partition that has several.</summary>
    private bool CanSpare(int[] sick) =>
        stage.Stops.Voters() is var voters && 2 * voters.Except(sick).Count() > voters.Count
        && cluster.NewestMetadata.Topics.SelectMany(static it => it.Partitions)
            .All(it => it.Replicas.Count == 1 || it.Replicas.Except(sick).Any());

    /// <summary>Returns what has gone wrong, or null.</summary>
    private string? TryStalled(int[] sick, bool isFrozen, Instant end)
    {
        foreach (var machine in sick.Select(cluster.Machine))
        {
            if (isFrozen)
            {
                machine.Node.Pause(end);
            }
            else
            {
                DelayDisks(machine, end.MsSince(World.Now), end);
            }
        }
        return AwaitWrites(end)
            ? null
            : $"with broker {string.Join(" and ", sick)} {(isFrozen ? "frozen" : "hung")}, writes stop";
    }

    /// <summary>Returns what has gone wrong, or null.</summary>
    private string? TrySlow(int[] sick, Instant end)
    {
        foreach (var id in cluster.Brokers)
        {
            DelayDisks(cluster.Machine(id), sick.Contains(id) ? SlowMs : SlightMs, end);
        }
        return World.RunWhile(() => Partitions.Any(it => it.Isr.Any(sick.Contains)), Instant.Min(end, until))
            ? null
            : $"with slow disks on broker {string.Join(" and ", sick)}, writes wait for them";
    }

    private bool HasUsualSettings() => PlanPace.HasUsualDelays(cluster.Plan)
        && PlanPace.HasUsualTimeouts(cluster.Machines)
        && !cluster.Plan.Clients.OfType<ReconfigurerPlan>().Any()
        && cluster.Machines.TrueForAll(static it => it.Setting("broker.demotion.enable") != "false");

    /// <summary>An operator's timeouts take the place of the brokers' own judgement.</summary>
    private long LimitMs(BrokerMachine sick) =>
        (sick.Running?.Quorum!.Leader == sick.Node.Id ? ControllerMs : BrokerMs)
        + cluster.Machines.Max(static it => it.Setting("broker.session.timeout.ms", 0))
        + (cluster.Machines.Max(static it => it.Setting("replica.lag.time.max.ms", 0)) * 3 / 2);

    private void DelayDisks(BrokerMachine machine, long delayMs, Instant end)
    {
        machine.DiskTroubles++;
        World.At(end, () => machine.DiskTroubles--);
        foreach (var disk in machine.Node.Disks)
        {
            var troubles = new DiskTroubles();
            troubles.Add((in DiskRequest _) => new DiskFault(
                ExtraTicks: long.Clamp(end.Ticks - World.Now.Ticks, 0, delayMs * Instant.TicksPerMs)));
            (disk.Faults, disk.StalledUntil) = (troubles, end);
        }
    }

    /// <summary>Runs until each partition has acknowledged a write that was sent from now on.</summary>
    private bool AwaitWrites(Instant deadline)
    {
        var began = World.Now;
        return World.RunWhile(
            () => !Array.TrueForAll(_sentAt, at => at > began), Instant.Min(deadline, until));
    }

    private async EngineTask Write(int[][] replicas)
    {
        var topic =
            new NewTopic(Topic) { Assignment = replicas, Configs = [new("min.insync.replicas", "2")] };
        await new Admin(client.Cluster).CreateTopics([topic], BrokerMs);
        while (!_isOver)
        {
            foreach (var partition in Partitions.Where(static it => it.Leader != NodeId.None))
            {
                _ = Send(cluster.NewestMetadata.Topic(Topic)!, partition);
            }
            await client.Shard.Delay(PauseMs);
        }
    }

    private async EngineTask Send(TopicImage topic, PartitionImage partition)
    {
        var sentAt = World.Now;
        if (await TrialWrites.Send(client, topic, partition.Leader, [partition.Index], TimeoutMs))
        {
            _sentAt[partition.Index] = sentAt;
        }
    }
}
