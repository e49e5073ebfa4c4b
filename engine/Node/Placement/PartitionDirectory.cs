using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;

namespace Testbed.Node.Placement;

/// <summary>
/// Manages a partition's directory and its partition.metadata file. The topic id in that file keeps the
/// directory of an older topic with the same name from being reused.
/// </summary>
internal static class PartitionDirectory
{
    private const string FileName = "partition.metadata";
    private const string IdKey = "topic_id: ";

    /// <summary>
    /// Creates the directory if it is missing. A directory with another topic id is first renamed to
    /// "-stray", if <paramref name="mayReplace"/> allows that. Checkpoint entries for a new directory's name
    /// are removed, because the topic may have been recreated while this node was down. A failed creation
    /// takes the log directory offline; an existing but unusable directory affects only its partition.
    /// </summary>
    /// <returns>An error message if the directory must not be used; otherwise null.</returns>
    public static async EngineTask<string?> Ensure(
        IShard shard,
        LogDirectory logDir,
        TopicPartition partition,
        Uuid topicId,
        Func<bool> mayCreate,
        bool mayReplace)
    {
        var (disk, directory) = (logDir.Disk, partition.ToString());
        var (status, text) = await AtomicText.Read(disk, PathIn(directory));
        var found = TryParse(text ?? "");
        if (found == topicId)
        {
            return null;
        }
        var isThere = await IsThere(disk, directory);
        if (isThere == true && status is not (IoStatus.Ok or IoStatus.NotFound))
        {
            return $"{disk.Name}/{PathIn(directory)} cannot be read";
        }
        if (isThere == false && !mayCreate())
        {
            return $"{disk.Name}/{directory} is missing, although it had records";
        }
        if (found is not null && !mayReplace)
        {
            return $"{disk.Name}/{PathIn(directory)} is damaged or of another topic; its topic_id was "
                + $"{topicId}, and is now {found}";
        }
        if (found is not null)
        {
            isThere = await RenameToStray(shard, disk, directory) == IoStatus.Ok ? false : null;
        }
        // An existing directory without partition.metadata is adopted. It was left by a crash during its
        // creation or by an older release.
        if (isThere == false)
        {
            await logDir.Forget(partition);
        }
        IoStatus? made = isThere is null ? null : await Make(disk, directory, topicId);
        if (made == IoStatus.Ok)
        {
            return logDir.OfflineReason;
        }
        var problem = $"{disk.Name}/{directory} cannot be initialized"
            + (made == IoStatus.NoSpace ? ", because the disk is full" : "");
        if (isThere != true)
        {
            logDir.Fail(problem);
        }
        return problem;
    }

    /// <summary>Whether the directory has this topic id, or may exist without a readable topic id.</summary>
    public static async EngineTask<bool> MayBeOf(IDisk disk, string directory, Uuid topicId) =>
        await TopicOf(disk, directory) is { } found
            ? found == topicId
            : await IsThere(disk, directory) != false;

    public static async EngineTask<bool> IsOfOther(IDisk disk, string directory, Uuid topicId) =>
        await TopicOf(disk, directory) is { } found && found != topicId;

    /// <summary>
    /// Whether the directory has a partition's name and a partition.metadata file. The metadata log does not
    /// count.
    /// </summary>
    public static async EngineTask<bool> IsOne(IDisk disk, string directory)
    {
        if (directory == MetadataQuorum.Directory || !DirectoryNames.TryParse(directory, out _))
        {
            return false;
        }
        var (status, _) = await AtomicText.Read(disk, PathIn(directory));
        return status == IoStatus.Ok;
    }

    /// <summary>Renames a directory that belongs to no known partition to "-stray".</summary>
    public static async EngineTask<IoStatus> RenameToStray(IShard shard, IDisk disk, string directory)
    {
        shard.Trace.Mark("node.stray-partition-directory");
        var stray = DirectoryNames.OfStray(directory, shard.Random("ids").NextUuid());
        var renamed = await disk.Rename(directory, stray);
        if (renamed.IsOk && shard.Trace.IsListening)
        {
            shard.Trace.Emit(new StrayPartition(disk.Name, stray));
        }
        return renamed.Status;
    }

    /// <summary>Returns the topic id in partition.metadata; null if it is missing or unreadable.</summary>
    public static async EngineTask<Uuid?> TopicOf(IDisk disk, string directory) =>
        TryParse((await AtomicText.Read(disk, PathIn(directory))).Text ?? "");

    /// <summary>Durably creates the directory, if missing, and its partition.metadata.</summary>
    public static async EngineTask<IoStatus> Make(IDisk disk, string directory, Uuid topicId)
    {
        var made = await disk.CreateDirectory(directory);
        if (made.IsOk)
        {
            made = await disk.SyncDirectory("");
        }
        return made.IsOk
            ? await AtomicText.Write(disk, PathIn(directory), $"version: 0\n{IdKey}{topicId}")
            : made.Status;
    }

    /// <summary>
    /// Whether the directory exists, even if it is unreadable; null if a disk error hides that.
    /// </summary>
    private static async EngineTask<bool?> IsThere(IDisk disk, string directory)
    {
        var status = (await disk.List(directory)).Status;
        if (status is IoStatus.Ok or IoStatus.NotFound)
        {
            return status == IoStatus.Ok;
        }
        var all = await disk.List("");
        return all.Status == IoStatus.Ok ? all.Names.Contains($"{directory}/") : null;
    }

    private static string PathIn(string directory) => $"{directory}/{FileName}";

    private static Uuid? TryParse(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            if (line.StartsWith(IdKey, StringComparison.Ordinal)
                && Uuid.TryParse(line[IdKey.Length..].Trim(), out var id))
            {
                return id;
            }
        }
        return null;
    }
}
