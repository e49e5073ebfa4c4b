using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Repairs;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a repair writes only valid batches (promise L2), and that replicas are found to differ only
/// after damage (promise L5). Log start offsets may differ without damage, as after a DeleteRecords that has
/// timed out.
/// </summary>
internal sealed class RepairsAreSound : IOracle
{
    /// <summary>Later damage may have hit the new bytes during their sync.</summary>
    private const long SyncMs = 5_000;

    private readonly StoredSum _sum = new();

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is ReplicasDiffer { Start: null } difference
            && world.Promises.Judges(
                ReplicasAreAlike.PromiseId, world.Damage.ExcuseFor(difference.Partition)))
        {
            world.Fail(new(ReplicasAreAlike.PromiseId, $"a scrub says that {difference.Words}"), node);
        }
        if (happened is LogRepaired repair
            && StoredLogLocation.Find(world.Node(node), repair.Partition) is var (disk, directory)
            && directory.Live.GetValueOrDefault(repair.File) is FileNode file
            && !world.Damage.Forgets(disk)
            && (world.Damage.BitsRotten(disk) <= 1 || world.Damage.LatestOf(disk)?.PlusMs(SyncMs) < time)
            && !IsValid(file, repair))
        {
            var words =
                $"a repair has written a corrupt batch at byte {repair.Position} of {repair.Partition}";
            world.Fail(new(StoredIsSound.PromiseId, words), node);
        }
    }

    private bool IsValid(FileNode file, LogRepaired repair)
    {
        var position = repair.Position;
        while (position < repair.Position + repair.Bytes
            && BatchHeader.At(file, position) is { } header && _sum.Of(file, position, header) == header.Crc)
        {
            position += header.SizeBytes;
        }
        return position == repair.Position + repair.Bytes;
    }
}
