using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Testbed.Net;

/// <summary>Opens directories on macOS, so that they can be synced. .NET opens only files.</summary>
[SupportedOSPlatform("macos")]
internal static class MacDirectories
{
    private const int ReadOnlyCloseOnExec = 0x1000000;

    public static SafeFileHandle Open(string path) =>
        open(Encoding.UTF8.GetBytes(path + '\0'), ReadOnlyCloseOnExec) is >= 0 and var descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw ErrorOf(Marshal.GetLastPInvokeError());

    private static IOException ErrorOf(int errno) => new(Marshal.GetPInvokeErrorMessage(errno), errno);

    [DllImport("libc", SetLastError = true)]
    private static extern int open(byte[] path, int flags);
}
