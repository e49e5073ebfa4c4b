using Testbed.Foundation;
using Testbed.Sim.Runs;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Counts the workload's time in which a timeout, a late response or a needless failover would fail the run,
/// and the excuses of its other time.
/// </summary>
internal sealed class CheckedTime(Cluster cluster, Disturbances disturbances, Backlogs backlogs)
{
    private readonly Instant _workEnd = new Instant(0).PlusMs(cluster.Plan.DurationMs);
    private Instant _countedUntil;

    public void Look()
    {
        var (world, now) = (cluster.World, cluster.World.Now);
        if (_countedUntil >= _workEnd)
        {
            return;
        }
        var hasBacklog = backlogs.LastAt != default && now.MsSince(backlogs.LastAt) <= Disturbances.SettleMs;
        var excuse = world.Damage.ExcuseForAll
            .Or(disturbances.ExcuseSince(now))
            .Or(Excuse.Backlog.If(hasBacklog));
        var passedMs = Instant.Min(now, _workEnd).MsSince(_countedUntil);
        _countedUntil = _countedUntil.PlusMs(passedMs);
        world.Promises.Count(PromiseTally.WorkloadMs, excuse, passedMs);
        if (cluster.Machines.Count > 1)
        {
            world.Promises.Count(PromiseTally.ClusterWorkloadMs, excuse, passedMs);
        }
    }
}
