using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;

namespace Testbed.Node.Boot;

/// <summary>
/// Ends a node whose directories are a copy of a running node's, or are from another moment than the
/// cluster's. It leaves a file that prevents the next start. Otherwise a service manager would restart the
/// node until the evidence is gone, and the node would then take over with its records.
/// </summary>
internal sealed class RefusedCopy(
    IShard shard, NodeStorage storage, MetadataQuorum quorum, ClusterMetadata metadata)
{
    public const string FileName = "refused-copy";

    private bool _isEnding;

    /// <summary>The message with which the node ends; null unless it is refused.</summary>
    public string? Problem { get; private set; }

    private string Folders => string.Join(", ", storage.All.Select(static it => it.Disk.Name));

    /// <summary>Returns the error message for a start beside the file.</summary>
    public static async EngineTask<string> Read(IDisk disk)
    {
        var (_, reason) = await AtomicText.Read(disk, FileName);
        return WithFile($"an earlier start was refused: {reason?.Trim()}", disk);
    }

    /// <summary>Ends the node, because its original runs.</summary>
    public void OnOriginalRunning() => _ = End(
        $"another process runs as node {quorum.Self.Node} with the same directory ids, so one of the two has "
        + "a copy of the other's disks. For a clone, run `testbed relocate --as copy`. For a further node, "
        + "give it another node.id and empty directories. This one may replace the other only if that has "
        + "ended for good");

    /// <summary>Ends the node, because the controller knows a later run of it.</summary>
    public void OnOlder(NodeId controller) => _ = End(
        $"broker {quorum.Self.Node} has run since these directories were saved or copied: {Folders}. If you "
        + $"are restoring the whole cluster, {Other(controller)} has kept newer directories or has got a "
        + "later backup: stop all nodes, and restore each of them again. Otherwise start this broker on its "
        + "current directories. If those are lost, empty these, and the broker copies the records from the "
        + "others. Start it as it is only if it has the last copy of a partition, which then loses its newer "
        + "records");

    /// <summary>Ends the node, because it knows committed metadata that the controller lacks.</summary>
    public void OnNewer(NodeId controller) => _ = End(
        $"these directories have committed metadata that controller {controller} lacks: {Folders}. If the "
        + "cluster was restored, this node was left out or has got a later backup: restore it from the "
        + "backup of the others, or empty its directories if they have its partitions. If not, stop all "
        + "nodes and check the controllers' metadata logs, because a majority of them has lost records");

    /// <summary>This node's own controller has its metadata from a peer.</summary>
    private string Other(NodeId controller) => controller == quorum.Self.Node || controller == NodeId.None
        ? "another controller"
        : $"node {controller} or another controller";

    /// <summary>Writes the file, and then stops the node's metadata. Further calls do nothing.</summary>
    private async EngineTask End(string reason)
    {
        if (_isEnding)
        {
            return;
        }
        _isEnding = true;
        shard.Trace.Mark("copy-refused");
        await AtomicText.Write(storage.Metadata.Disk, FileName, $"{reason}\n");
        foreach (var directory in storage.Directories)
        {
            await IncarnationFile.Delete(directory.Disk);    // its epoch would cause the next refusal
        }
        await quorum.Stop();
        Problem = WithFile(reason, storage.Metadata.Disk);
        ((IMetadataListener)metadata).OnFailed(Problem);
    }

    private static string WithFile(string reason, IDisk disk) =>
        $"{reason}. To start this node anyway, delete {disk.Name}/{FileName}";
}
