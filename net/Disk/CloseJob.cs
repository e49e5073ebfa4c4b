using System.Runtime.InteropServices;

namespace Testbed.Net;

/// <summary>
/// Closes a handle on the disk thread, because the file system does the work of deleting an unlinked file
/// when it is closed.
/// </summary>
internal sealed class CloseJob(SafeHandle handle) : IDiskJob
{
    public void Execute() => handle.Dispose();
}
