using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that an acknowledged DeleteRecords would survive a power cut. Either the durable checkpoint or the
/// oldest durable segment must be at or above the new log start offset.
/// </summary>
internal sealed class DeletedIsKept
{
    private const string FileName = "log-start-offset-checkpoint";

    /// <summary>
    /// Call when a client learns that the log start offset is now <paramref name="begin"/>.
    /// </summary>
    public void Check(World world, NodeId broker, TopicPartition partition, Offset begin)
    {
        if (StoredLogLocation.Find(world.Node(broker), partition) is not { } location
            || !world.Promises.Judges(DeletedStaysDeleted.PromiseId, world.Damage.ExcuseFor(location.Disk)))
        {
            return;
        }
        var start = DurableStart(location, partition);
        if (start < begin)
        {
            var words = $"{partition}: a deletion is not durable: a client was told that the log begins "
                + $"at {begin}, and a power cut now would leave it from {start} on";
            world.Fail(new BrokenPromise(DeletedStaysDeleted.PromiseId, words), broker);
        }
    }

    /// <summary>Returns the log start offset that a power cut would leave.</summary>
    public static Offset DurableStart(StoredLogLocation location, TopicPartition partition)
    {
        var saved = CheckpointLines.Durable(location.Disk, FileName, partition);
        if (location.Disk.IsTampered)
        {
            saved = Offset.Max(saved, CheckpointLines.Durable(location.Disk, $"{FileName}.copy", partition));
        }
        return Offset.Max(saved, OldestSegment(location));
    }

    private static Offset OldestSegment(StoredLogLocation location) => location.Directory.Durable.Keys
        .Select(static name => SegmentNames.Read(name, SegmentNames.Suffix))
        .FirstOrDefault(static first => first is not null) ?? Offset.Zero;
}
