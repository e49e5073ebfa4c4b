using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that the latest offset from ListOffsets covers only records that are stored as durably as their
/// topic requires.
/// </summary>
internal sealed class EndIsCommitted(StoredLogs logs)
{
    public const string PromiseId = "F8";

    /// <summary>Call when a client receives <paramref name="end"/> as the latest offset.</summary>
    public void Check(World world, NodeId broker, TopicPartition partition, Offset end)
    {
        world.Promises.Count(PromiseId, world.Damage.ExcuseFor(world.Node(broker)));
        if (end > Offset.Zero && logs.MissingAnywhere(world, broker, partition, end - 1) is { } problem)
        {
            var words = $"{partition}: the latest offset covers uncommitted records: a client was told "
                + $"{end}, but {problem}";
            world.Fail(new BrokenPromise(PromiseId, words), broker);
        }
    }
}
