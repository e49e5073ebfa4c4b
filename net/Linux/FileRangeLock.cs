using System.Runtime.InteropServices;

namespace Testbed.Net;

/// <summary>
/// struct flock of fcntl(2) on 64-bit systems. The default is a read lock on the whole file.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FileRangeLock
{
    public const short Write = 1;
    public const short None = 2;

    public short Kind;
    public short Whence;
    public long Start;
    public long Length;       // 0 locks to the end of the file, even as it grows
    public int ProcessId;     // the lock holder after F_OFD_GETLK; otherwise 0
}
