using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Metadata;

/// <summary>
/// A file in each log directory that shows whether a killed broker lost unsynced writes. It records the
/// broker epoch, the machine's boot id and the volume's mount id. It also has an id that changes when the
/// directory's files are replaced by copies. If these ids are known and unchanged after the kill, the page
/// cache has kept all writes. The next incarnation then registers with the previous epoch, as after a clean
/// shutdown, and its replicas stay eligible leaders (KIP-966). A power failure, a remount or a restored
/// backup changes an id, so the shutdown counts as unclean.
/// </summary>
/// <remarks>
/// The id of the files consists of the inodes of meta.properties and .kept-numbers, the ctime of the former
/// and the creation time of the latter. It changes when cp -a, rsync or a Btrfs snapshot replaces the files.
/// </remarks>
internal static class IncarnationFile
{
    public const string FileName = "broker-life";

    private const long NoEpoch = -1;

    /// <summary>
    /// Writes the file after registration. If the write fails, a later kill counts as unclean.
    /// </summary>
    public static async EngineTask Begin(IShard shard, IReadOnlyList<LogDirectory> directories, long epoch)
    {
        foreach (var directory in directories.Where(static directory => !directory.IsOffline))
        {
            var cache = await CacheOf(shard, directory.Disk);
            var text = $"{epoch.ToString(CultureInfo.InvariantCulture)} {cache}";
            await AtomicText.Write(directory.Disk, FileName, text);
        }
    }

    /// <summary>Whether the file is missing, or is that of a process before this broker epoch.</summary>
    public static async EngineTask<bool> IsBefore(IDisk disk, long epoch) =>
        await AtomicText.Read(disk, FileName) is not (IoStatus.Ok, { } text)
        || (long.TryParse(text.Split(' ')[0], CultureInfo.InvariantCulture, out var own) && own < epoch);

    /// <summary>
    /// Deletes the file after a clean shutdown. It is also deleted after a directory failure, because the
    /// page cache may then drop unwritten data.
    /// </summary>
    public static async EngineTask Delete(IDisk disk) => await disk.Delete(FileName);

    /// <summary>
    /// Returns the previous broker epoch if the page cache has kept all of that broker's writes; otherwise
    /// -1. All directories must agree. They differ if the broker died while writing the files or an old
    /// directory was restored.
    /// </summary>
    public static async EngineTask<long> Last(IShard shard, IReadOnlyList<LogDirectory> directories)
    {
        var last = NoEpoch;
        foreach (var directory in directories)
        {
            var (_, text) = await AtomicText.Read(directory.Disk, FileName);
            var epoch = await EpochIn(text ?? "", shard, directory.Disk);
            if (epoch == NoEpoch || (last != NoEpoch && epoch != last))
            {
                return NoEpoch;
            }
            last = epoch;
        }
        return last;
    }

    /// <summary>
    /// Returns the epoch in the file or -1, and whether the directory's files are copies, as of a running
    /// broker's snapshot.
    /// </summary>
    public static async EngineTask<(long Epoch, bool IsCopy)> Read(IDisk disk)
    {
        var (_, text) = await AtomicText.Read(disk, FileName);
        return text?.Split(' ') is [var number, _, _, ..]
            && long.TryParse(number, CultureInfo.InvariantCulture, out var epoch)
                ? (epoch, !text.EndsWith(Shortened(await disk.FilesId()), StringComparison.Ordinal))
                : (NoEpoch, false);
    }

    private static async EngineTask<string> CacheOf(IShard shard, IDisk disk) =>
        $"{shard.BootId} {disk.MountId} {Shortened(await disk.FilesId())}";

    /// <summary>
    /// Leaves out the creation time after the plus sign. The ctime shows a copy too, and release 7 writes and
    /// expects the id without it.
    /// </summary>
    private static string Shortened(string filesId) =>
        string.Join('-', filesId.Split('-').Select(static part => part.Split('+')[0]));

    /// <summary>
    /// Returns the file's epoch if its ids still match; otherwise -1. Files from older Testbed releases have
    /// only the epoch and the boot id. A matching boot id suffices for those files, so that replicas stay
    /// eligible leaders across an upgrade.
    /// </summary>
    private static async EngineTask<long> EpochIn(string text, IShard shard, IDisk disk)
    {
        var space = text.IndexOf(' ', StringComparison.Ordinal);
        if (space <= 0 || shard.BootId.Length == 0)
        {
            return NoEpoch;
        }
        var cache = text[(space + 1)..];
        var isSame = cache == shard.BootId
            || (disk.MountId.Length > 0 && cache == await CacheOf(shard, disk));
        return isSame && long.TryParse(text.AsSpan(0, space), CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : NoEpoch;
    }
}
