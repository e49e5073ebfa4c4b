using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>
/// Periodically triggers preferred leader elections while this node is the active controller
/// (auto.leader.rebalance.enable).
/// </summary>
internal sealed class BalancingSchedule : IWork
{
    private const long MsPerSecond = 1_000;
    private const long SoonMs = 100;    // pause between election batches, so other requests can run

    private readonly IShard _shard;
    private readonly ActiveController _controller;
    private readonly long _intervalMs;

    /// <param name="shard">Provides the timer.</param>
    /// <param name="controller">This node's controller.</param>
    /// <param name="intervalSeconds">leader.imbalance.check.interval.seconds.</param>
    public BalancingSchedule(IShard shard, ActiveController controller, long intervalSeconds)
    {
        (_shard, _controller, _intervalMs) = (shard, controller, intervalSeconds * MsPerSecond);
        Arm(_intervalMs);
    }

    void IWork.Run(long token) => _ = Balance();

    private async EngineTask Balance() => Arm(await _controller.BalanceLeaders() ? SoonMs : _intervalMs);

    private void Arm(long ms) => _shard.SetTimer(_shard.Now.PlusMs(ms), this, 0);
}
