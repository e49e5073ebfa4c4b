using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Logs;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Boot;

/// <summary>
/// Opens a node's log directories and determines whether its last shutdown may have lost data.
/// </summary>
internal sealed class NodeStorage(NodeContext node)
{
    /// <summary>The entries of log.dirs.</summary>
    public IReadOnlyList<LogDirectory> Directories { get; private set; } = [];

    /// <summary>The entries of log.dirs, and a separate metadata directory.</summary>
    public IReadOnlyList<LogDirectory> All { get; private set; } = [];

    /// <summary>The reason why the node must not start with an empty metadata log; null if it may.</summary>
    public string? EmptyLogProblem { get; private set; }

    public bool HasRegistered { get; private set; }

    /// <summary>The metadata log directory; set by <see cref="Open"/>.</summary>
    public LogDirectory Metadata { get; private set; } = null!;

    /// <summary>
    /// False if the node initialized an empty metadata log directory itself, without `testbed format`.
    /// </summary>
    public bool IsFormatted { get; private set; }

    /// <summary>
    /// The previous incarnation's broker epoch if none of its writes were lost; otherwise -1.
    /// </summary>
    public long PreviousEpoch { get; private set; } = -1;

    /// <summary>
    /// The broker epoch at which the directories were shut down or copied; otherwise -1. A crash does not
    /// count, because the process may have died between its registration and the saving of its epoch.
    /// </summary>
    public long StoredEpoch { get; private set; } = -1;

    /// <summary>The last broker epoch that the directories show, also after a crash; otherwise -1.</summary>
    public long LastEpoch { get; private set; } = -1;

    /// <summary>Validates the log directories and initializes the empty ones.</summary>
    /// <returns>Null on success; otherwise an error message that names the setting and the fix.</returns>
    public async EngineTask<string?> Open()
    {
        var disks = node.Shard.Disks.Select(static disk => new BootDisk(disk)).ToList();
        var directories = new DirectoryBoot(node.Shard, node.Settings, disks);
        var metadata = new MetadataDirectory(node.Settings, disks);
        var quorum = new OwnQuorum(node.Shard, node.Settings);
        var problem = await directories.Read()
            ?? MissingClusterId(disks)
            ?? await metadata.Find()
            ?? await quorum.Check(disks, metadata.Disk);
        if (await Relocation.FindInterrupted(disks) is { } interrupted)
        {
            return interrupted;    // this also explains directories with different cluster ids
        }
        if (problem is not null)
        {
            return problem;
        }
        if (disks.Find(static one => one.Names.Contains(NodeFormat.RestoringName)) is { } unfinished)
        {
            return $"log.dirs: `testbed format --from-backup` was interrupted in {unfinished.Disk.Name}; "
                + "run it again";
        }
        if (disks.Find(static one => one.Names.Contains(RefusedCopy.FileName)) is { } refused)
        {
            return await RefusedCopy.Read(refused.Disk);
        }
        await FailedDirectories.Refuse(node.Shard, disks);
        problem = await directories.Claim(metadata.Disk);
        if (problem is not null)
        {
            return problem;
        }
        node.ClusterId = directories.ClusterId;
        All = directories.Directories;
        Directories = [.. All.Where(one => one.Disk.Name != node.Settings.SeparateMetadataDirectory)];
        _ = new FailedDirectories(node.Shard, All);
        OnFound(metadata);
        node.RestoredMs = RestoredIds.Has(node.ClusterId) ? await FormattedMs(metadata.Disk) : null;
        foreach (var directory in All.Where(static directory => !directory.IsOffline))
        {
            directory.Room.Keep(node.Settings.Values.Get(Setting.Log.DirReserveBytes));
            await new SpaceRescue(node.Shard, directory).Run();
        }
        IsFormatted = disks.Exists(one => ReferenceEquals(one.Disk, metadata.Disk) && one.Meta!.IsFormatted);
        var start = new DirectoryStart(node.Shard, Directories);
        problem = await quorum.Bootstrap(metadata.Disk, Metadata.Id) ?? await start.Run(Metadata);
        node.CleanDirectories = start.Clean;
        PreviousEpoch = start.BrokerEpoch >= 0
            ? start.BrokerEpoch
            : await IncarnationFile.Last(node.Shard, Directories);
        var hasRun = disks.Exists(static one => one.Names.Contains(IncarnationFile.FileName));
        HasRegistered = hasRun || PreviousEpoch >= 0;
        (LastEpoch, var isCopy) = PreviousEpoch < 0 && hasRun && Directories.Count > 0
            ? await IncarnationFile.Read(Directories[0].Disk)
            : (PreviousEpoch, false);
        StoredEpoch = isCopy ? LastEpoch : start.BrokerEpoch;
        return problem ?? MissingLogDirectory();
    }

    private async EngineTask<long> FormattedMs(IDisk disk)
    {
        var listing = await disk.List("");
        return listing.Names.ToList().IndexOf(MetaProperties.FileName) is >= 0 and var index
            ? listing.ModifiedMs[index]
            : node.Shard.WallMs;
    }

    private void OnFound(MetadataDirectory metadata)
    {
        Metadata = All.First(directory => ReferenceEquals(directory.Disk, metadata.Disk));
        if (node.Settings.MetadataDirectory is { } configured && configured != Metadata.Disk.Name)
        {
            node.Shard.Trace.Emit(new MetadataElsewhere(Metadata.Disk.Name, configured));
        }
        if (node.Settings.IsController && metadata is { HasReplicas: true, SignOfCluster: { } sign })
        {
            EmptyLogProblem = $"it is empty, although {sign}";
        }
    }

    private string? MissingLogDirectory() =>
        node.Settings.IsBroker && Directories.All(static directory => directory.IsOffline)
            ? "log.dirs: no log directory is usable; the warnings above name the causes"
            : null;

    /// <summary>
    /// Returns an error if a new node is to join an existing cluster but has no cluster id.
    /// </summary>
    private string? MissingClusterId(List<BootDisk> disks) =>
        node.Settings is
            { QuorumBootstrap.Count: > 0, Voters.Count: 0, IsOwnBootstrap: false, ClusterId: null }
        && disks.TrueForAll(static disk => disk.Meta is null)
            ? $"log.dirs: {disks[0].Disk.Name} is new, and this node joins an existing "
                + "cluster; format it with `testbed format --cluster-id ID` (`testbed quorum describe` "
                + "shows the ID), or set cluster.id" + (node.Settings.IsController
                    ? "; the first controller of a new cluster is formatted with --standalone"
                    : "")
            : null;
}
