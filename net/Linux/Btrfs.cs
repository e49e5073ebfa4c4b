using System;
using System.Runtime.InteropServices;

namespace Testbed.Net;

/// <summary>Finds the Btrfs file system and subvolume of a directory; see ioctl_btrfs(2).</summary>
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
        Span<byte> answer = stackalloc byte[InformationBytes];
        return Ask(directory, LinuxCalls.BtrfsInformation, answer)
            ? new Guid(answer.Slice(IdPosition, IdBytes), bigEndian: true)
            : null;
    }

    /// <summary>
    /// Returns the subvolume id, or null if the directory is not on Btrfs. Each snapshot is a separate
    /// subvolume, and ids are never reused.
    /// </summary>
    public static ulong? SubvolumeOf(string directory)
    {
        Span<byte> answer = stackalloc byte[LookupBytes];
        MemoryMarshal.Write(answer[InodePosition..], InodeOfRoot);
        return Ask(directory, LinuxCalls.BtrfsLookup, answer) ? MemoryMarshal.Read<ulong>(answer) : null;
    }

    private static bool Ask(string directory, uint request, Span<byte> answer)
    {
        try
        {
            using var handle = LinuxFiles.OpenToRead(directory);
            return LinuxCalls.Ask(handle, request, ref answer[0]) == 0;
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return false;
        }
    }
}
