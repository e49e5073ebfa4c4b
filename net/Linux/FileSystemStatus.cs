using System.Runtime.InteropServices;

namespace Testbed.Net;

/// <summary>The fields of a 64-bit struct statvfs that are used here; see statvfs(3).</summary>
[StructLayout(LayoutKind.Explicit, Size = 112)]
internal struct FileSystemStatus
{
    [FieldOffset(8)]
    public long BlockBytes;      // f_frsize

    [FieldOffset(16)]
    public long Blocks;          // f_blocks

    [FieldOffset(24)]
    public long FreeBlocks;      // f_bfree: includes the blocks that are reserved for a privileged user

    [FieldOffset(32)]
    public long UsableBlocks;    // f_bavail
}
