using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise P3: compaction skips records younger than min.compaction.lag.ms (KIP-58).
/// </summary>
internal sealed class CompactionLagOracle(ExpectedState expected) : IOracle
{
    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is not LogCleaned cleaned
            || expected.Find(cleaned.Partition.Topic) is not { Plan.IsCompacted: true } topic
            || topic.Plan.Number("min.compaction.lag.ms") is not (> 0 and var lagMs)
            || !world.Promises.Judges("P3", expected.ExcuseFor(topic.Name)))
        {
            return;
        }
        var dateMs = world.Node(node).WallMsMax;
        var young = topic.Values.Times.Between(cleaned.FirstDirty.Value, cleaned.CleanedEnd.Value)
            .FirstOrDefault(stored => dateMs - stored.TimestampMs < lagMs, new StoredTime(-1, 0));
        if (young.Offset >= 0)
        {
            var words = $"{cleaned.Partition}: min.compaction.lag.ms is {lagMs}, but compaction reached "
                + $"offset {young.Offset}, {dateMs - young.TimestampMs} ms old";
            world.Fail(new BrokenPromise("P3", words), node);
        }
    }
}
