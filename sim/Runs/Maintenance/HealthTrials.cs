using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>
/// Breaks a recovered cluster in ways that no client notices at once, and lets <see cref="HealthIsTrue"/>
/// judge what the health check says. This comes after all other checks of a run.
/// </summary>
/// <remarks>
/// A health-watcher checks the health during the faults, and again when the cluster has recovered. If a
/// disk's fault has stopped a task, it follows the advice once. This class then blocks the restart of one
/// node, makes one broker sick, fills a disk, stops a node, and damages an object, a batch and a metadata
/// log. Finally it harms single files, replaces the object store with an outdated copy, or stops all separate
/// controllers.
/// </remarks>
internal sealed class HealthTrials
{
    private readonly MaintenanceStage _stage;
    private readonly Cluster _cluster;
    private readonly HealthWatcherPlan _plan;
    private SimBucket? _storeCopy;
    private List<long> _copiedMarks = [];    // in the order of the brokers

    public HealthTrials(MaintenanceStage stage, Cluster cluster, HealthWatcherPlan plan)
    {
        (_stage, _cluster, _plan) = (stage, cluster, plan);
        if (cluster.Oracles.Tiers is not null)
        {
            World.At(new Instant(0).PlusMs(cluster.Plan.DurationMs / 2), CopyStore);
        }
    }

    private World World => _cluster.World;

    /// <param name="untilTrue">Calls its argument, and runs the world until the check is true.</param>
    /// <param name="until">The world must not run beyond this time.</param>
    public void Run(Action<Action> untilTrue, Instant until)
    {
        var health = _stage.Health;
        untilTrue(() => health.Begin(down: []));
        if (_plan.BlockedNode is { } node && _stage.Members.Contains(node)
            && _stage.Stops.Voters().Exists(voter => voter != node))
        {
            var block = World.Node(new NodeId(node)).RestartBlock;
            block.Begin(_plan.Blocker == RestartBlocker.Credentials, World.Now);
            untilTrue(() => health.BeginWithBlocked(node));
            block.End(World.Now);
            untilTrue(() => health.Begin(down: []));
        }
        if (_plan.SickNode is { } sick && MayGoOn(sick))
        {
            new SicknessTrial(_stage, _cluster, health.Client!, until).Run(sick, _plan);
            untilTrue(() => health.Begin(down: []));
        }
        if (_plan.CrowdedNode is { } crowded && MayGoOn(crowded))
        {
            var volume = _cluster.Machine(crowded).Node.Disks[^1].Volume;
            volume.Crowd(OperatorScene.TightBytes);
            untilTrue(() => health.BeginWithCrowded(crowded));
            volume.Uncrowd();
            untilTrue(() => health.Begin(down: []));
        }
        if (_plan.StoppedNode is { } stopped && MayGoOn(stopped) && _stage.CanSpare(stopped))
        {
            _stage.Machines.Kill(stopped);
            untilTrue(() => health.Begin(down: [stopped]));
            _stage.Machines.Begin(NodeAction.Start, stopped, _stage.OnDisturbed);
            untilTrue(() => health.Begin(down: []));
        }
        if (_plan.DamagedNode is { } damaged && MayGoOn(damaged))
        {
            new ObjectTrial(_cluster, health.Client!, until).Run();
            if (!new RepairTrial(_cluster, health.Client!, until).Run(damaged))
            {
                untilTrue(() => health.BeginWithDamaged(damaged));
                World.Trace.Mark(new NodeId(damaged), "health-named-damage");
                TryHarmFiles(until);
                return;
            }
            untilTrue(() => health.Begin(down: []));
        }
        if (_plan.DamagedMetadataNode is { } rotten && MayGoOn(rotten))
        {
            new MetadataTrial(_cluster, health.Client!, until)
                .Run(rotten, _plan.StopsAfterDamage ? () => Restart(rotten) : null);
            untilTrue(() => health.Begin(down: []));
        }
        if (TryHarmFiles(until))
        {
            return;
        }
        if (IsCopyOutdated())
        {
            untilTrue(RollStoreBack);
        }
        else if (!_stage.Stops.Voters().Intersect(_cluster.Brokers).Any())
        {
            untilTrue(EndQuorum);
        }

        bool MayGoOn(int id) => MayUse(id, until);
    }

    private bool MayUse(int node, Instant until) => _stage.Members.Contains(node)
        && _stage.Health.Client is not null && World.Violation is null && World.Now < until;

    private bool TryHarmFiles(Instant until)
    {
        if (_plan.HarmedNode is not { } harmed || !MayUse(harmed, until) || _stage.HasColdDrill)
        {
            return false;
        }
        if (_plan.IsTruncatedFirst)
        {
            new TruncationTrial(_stage, _cluster, until).Run(harmed);
        }
        new FileTrial(_stage, _cluster, until).Run(harmed);
        return true;
    }

    private void Restart(int node)
    {
        _stage.Machines.Kill(node);
        _stage.Machines.Begin(NodeAction.Start, node, _stage.OnDisturbed);
    }

    private void CopyStore() => (_storeCopy, _copiedMarks) = (World.Store.Bucket.Copy(), LastMarks());

    /// <summary>
    /// The ledger gets a mark before the store does, so one missing mark proves nothing. A copy without any
    /// mark is an empty store, which an operator may choose.
    /// </summary>
    private bool IsCopyOutdated() =>
        _storeCopy is not null && new StoreLedger(_cluster.NewestMetadata).Generation == 0
        && _cluster.NewestMetadata.FeatureLevel(Features.TieredStorage) > 0
        && LastMarks().Zip(_copiedMarks).Any(static it => it.Second > 1 && it.First > it.Second + 1);

    private List<long> LastMarks()
    {
        var ledger = new StoreLedger(_cluster.NewestMetadata);
        return [.. _cluster.Brokers.Select(id => ledger.MarksOf(id)?.Number ?? 0)];
    }

    /// <summary>All brokers go on answering, because nobody is left to fence them.</summary>
    private void EndQuorum()
    {
        World.Trace.Mark(NodeId.None, "quorum-ended");
        _stage.Stops.Voters().ForEach(_stage.Machines.Kill);
        _stage.Health.BeginWithoutQuorum();
    }

    private void RollStoreBack()
    {
        World.Trace.Mark(NodeId.None, "store-rolled-back");
        World.Waived.UnionWith([TierOracles.Readable, StoreIsGuarded.PromiseId]);    // the records are gone
        World.Store.Bucket.ReplaceWith(_storeCopy!);
        _stage.Health.BeginWithOutdatedStore();
    }
}
