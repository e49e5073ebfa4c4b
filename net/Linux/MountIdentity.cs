using System;
using System.Globalization;
using System.IO;
using System.Runtime.Versioning;

namespace Testbed.Net;

/// <summary>
/// Computes an id for the mount of a volume that is unique until the next reboot. Device numbers and ordinary
/// mount ids are reused after an unmount, so they cannot reveal that a volume was detached and mounted again.
/// </summary>
/// <remarks>
/// ext4, XFS, F2FS and Btrfs have a sysfs directory that exists as long as the file system is mounted. Its
/// inode number is never reused and is the same in all containers. Other file systems use the unique mount id
/// (Linux 6.8), which differs in each new container.
/// </remarks>
internal static class MountIdentity
{
    /// <summary>The id of a volume that stays mounted as long as its data is needed.</summary>
    public const string Lasting = $"{OfMount}lasting";

    private const string OfMount = "mount-";

    private static ReadOnlySpan<string> FileSystems => new[] { "ext4", "xfs", "f2fs" };

    /// <summary>
    /// Returns whether the id identifies a mounted file system rather than a single mount. A file system can
    /// have several mounts or back an overlay, and keeps its page cache until the last unmount.
    /// </summary>
    public static bool IsOfFileSystem(string name) =>
        name.Length > 0 && !name.StartsWith(OfMount, StringComparison.Ordinal);

    /// <summary>
    /// Returns the id, or an empty string if the system provides none. Also returns an empty string on ZFS,
    /// where the same mount does not imply the same data. A snapshot rollback reverts the files, including
    /// their timestamps, without an unmount.
    /// </summary>
    public static string Of(string directory)
    {
        if (!OperatingSystem.IsLinux()
            || LinuxFiles.StatusOf(directory, LinuxCalls.FileInode | LinuxCalls.FileUniqueMount)
                is not { } status
            || MayBeZfs(directory))
        {
            return "";
        }
        if (InSysfs(directory, status) is { } mounted)
        {
            var subvolume = Btrfs.SubvolumeOf(directory) is { } id ? $"-{id}" : "";
            return string.Create(CultureInfo.InvariantCulture, $"fs-{mounted.Inode}{subvolume}");
        }
        return (status.Filled & LinuxCalls.FileUniqueMount) != 0
            ? $"{OfMount}{status.Mount.ToString(CultureInfo.InvariantCulture)}"
            : "";
    }

    private static bool MayBeZfs(string directory)
    {
        try
        {
            return new DriveInfo(directory).DriveFormat == "zfs";
        }
        catch (DriveNotFoundException)
        {
            return true;    // inside a chroot, the list of mounts can lack the directory's
        }
    }

    [SupportedOSPlatform("linux")]
    private static FileStatus? InSysfs(string directory, in FileStatus status)
    {
        if (DeviceOf(status) is not { } device)
        {
            return Btrfs.IdOf(directory) is { } id    // Btrfs reports no single block device
                ? LinuxFiles.StatusOf($"/sys/fs/btrfs/{id:D}", LinuxCalls.FileInode)
                : null;
        }
        foreach (var system in FileSystems)
        {
            if (LinuxFiles.StatusOf($"/sys/fs/{system}/{device}", LinuxCalls.FileInode) is { } mounted)
            {
                return mounted;
            }
        }
        return null;
    }

    /// <summary>
    /// Returns the kernel's name of the block device, such as sda1, or null if there is none.
    /// </summary>
    private static string? DeviceOf(in FileStatus status)
    {
        try
        {
            var link = new DirectoryInfo($"/sys/dev/block/{status.DeviceMajor}:{status.DeviceMinor}");
            return Path.GetFileName(link.LinkTarget);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return null;
        }
    }
}
