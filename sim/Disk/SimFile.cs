using System;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A handle of an open simulated file. Valid only for the incarnation and disk that opened it.
/// </summary>
internal sealed class SimFile(SimDisk disk, SimShard owner, FileNode node, string path) : IFile
{
    /// <summary>The path that the file was opened with. A rename does not change it.</summary>
    public string Path => path;

    public long Length => node.Length;

    public FileNode Node => node;

    public SimDisk Disk => disk;

    public SimShard Owner => owner;

    /// <summary>False after the handle is closed.</summary>
    public bool IsOpen { get; set; } = true;

    /// <summary>
    /// Reads bytes for a connection that is sending this file, even if the handle has been closed. Returns
    /// false if the read fails.
    /// </summary>
    public bool TryReadForSending(long offset, Span<byte> into)
    {
        var fault = disk.Decide(DiskRequestKind.ReadForSending, path, offset, into.Length);
        if (!owner.IsAlive || fault.Status != IoStatus.Ok || node.Read(offset, into) != into.Length)
        {
            return false;
        }
        disk.OnSent(new FileSend(path, node, offset, offset + into.Length));
        return true;
    }
}
