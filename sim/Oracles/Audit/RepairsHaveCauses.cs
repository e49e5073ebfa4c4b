using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a broker finds its own files unusable only after a fault. It rebuilds such files without an
/// error, which would hide a mistake in the code that writes or reads them.
/// </summary>
internal sealed class RepairsHaveCauses(World world)
{
    public const string PromiseId = "needless-repair";

    private readonly HashSet<NodeId> _missedFile = [];    // a deletion can overtake a reader
    private readonly HashSet<NodeId> _leftOutIndexes = [];    // a move to another disk opens such a log again
    private readonly HashSet<NodeId> _truncated = [];
    private readonly HashSet<NodeId> _deleting = [];

    /// <summary>A crash may bring back deleted records whose leader epochs were already dropped.</summary>
    public void OnStartMoved(NodeId node) => _deleting.Add(node);

    /// <summary>Most repairs would happen when a log is opened.</summary>
    public void OnOpened(NodeId node) => world.Promises.Count(PromiseId, ExcuseOf(node));

    public void OnDiskDone(SimDisk disk, in DiskRequest request, IoStatus status)
    {
        if (request.Kind == DiskRequestKind.Open && status == IoStatus.NotFound
            && (request.HasSuffix("index") || request.HasSuffix(".snapshot")))
        {
            _missedFile.Add(disk.Node);
        }
        if (request.Kind == DiskRequestKind.Truncate)
        {
            _truncated.Add(disk.Node);
        }
    }

    public void OnMark(NodeId node, string name)
    {
        if (name == "indexes-left-out")
        {
            _leftOutIndexes.Add(node);
        }
        var needsFault = name switch
        {
            "checkpoint-refused" or "clean-stop-not-believed" or "cleaning-meets-damage"
                or "older-copy-opened" or "first-segment-lost" or "quorum-log-replaced"
                or "checkpoint-restored" or "journal-damaged" => true,
            "cleaning-fails-on-disk" or "replica-move-failed" or "indexes-left-out" =>
                !world.Node(node).Disks.Any(static disk => disk.Volume.WasCrowded),
            "epochs-read-from-log" => !_deleting.Contains(node),
            "snapshot-refused" => !_missedFile.Contains(node),
            "index-rebuilt" or "aborted-index-refused" =>
                !_missedFile.Contains(node) && !_truncated.Contains(node) && !_leftOutIndexes.Contains(node)
                && world.Node(node).Incarnation == 1,
            _ => false,
        };
        if (needsFault && ExcuseOf(node) == Excuse.None)
        {
            world.Fail(new BrokenPromise(PromiseId, $"no fault explains {name}"), node);
        }
    }

    /// <summary>A follower also copies what damage has done to the log of its leader.</summary>
    private Excuse ExcuseOf(NodeId node) => world.Damage.ExcuseForAll
        .Or(Excuse.Fault.If(world.Node(node).HasHurtDisk));
}
