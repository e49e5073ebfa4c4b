using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Testbed.Net;

/// <summary>Finds the Btrfs file system and subvolume of a directory; see ioctl_btrfs(2).</summary>
[SupportedOSPlatform("linux")]
internal static class Btrfs
{
    private const int InformationBytes = 1024;    // struct btrfs_ioctl_fs_info_args
    private const int IdPosition = 16;
    private const int IdBytes = 16;
    private const int LookupBytes = 4096;         // struct btrfs_ioctl_ino_lookup_args
    private const int InodePosition = 8;
    private const ulong InodeOfRoot = 256;        // the root inode number of every subvolume

    /// <summary>Returns the UUID of the file system, or null if the directory is not on Btrfs.</summary>
    public static Guid? IdOf(string directory)
    {
        Span<byte> buffer = stackalloc byte[InformationBytes];
        return Ask(directory, LinuxCalls.BtrfsInformation, buffer)
            ? new Guid(buffer.Slice(IdPosition, IdBytes), bigEndian: true)
            : null;
    }

    /// <summary>
    /// Returns the subvolume id, or null if the directory is not on Btrfs. Each snapshot is a separate
    /// subvolume, and ids are never reused.
    /// </summary>
    public static ulong? SubvolumeOf(string directory)
    {
        Span<byte> buffer = stackalloc byte[LookupBytes];
        MemoryMarshal.Write(buffer[InodePosition..], InodeOfRoot);
        return Ask(directory, LinuxCalls.BtrfsLookup, buffer) ? MemoryMarshal.Read<ulong>(buffer) : null;
    }

    private static bool Ask(string directory, uint request, Span<byte> buffer)
    {
        try
        {
            using var handle = LinuxFiles.OpenToRead(directory);
            return LinuxCalls.Ioctl(handle, request, ref buffer[0]) == 0;
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return false;
        }
    }
}
