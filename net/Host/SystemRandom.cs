using System;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Testbed.Net;

/// <summary>
/// Random bytes for secrets. On Linux the generator of .NET aborts the process if the system lacks OpenSSL,
/// so there they come from the kernel.
/// </summary>
internal static class SystemRandom
{
    public static void Fill(Span<byte> bytes)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomNumberGenerator.Fill(bytes);
            return;
        }
        while (!bytes.IsEmpty)
        {
            var count = (int)LinuxCalls.GetRandom(bytes, bytes.Length, flags: 0);
            if (count < 0 && Marshal.GetLastPInvokeError() != LinuxCalls.ErrnoInterrupted)
            {
                throw new CryptographicException($"getrandom: {Marshal.GetLastPInvokeErrorMessage()}");
            }
            bytes = bytes[Math.Max(count, 0)..];
        }
    }

    public static byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        Fill(bytes);
        return bytes;
    }

    /// <summary>Returns two hexadecimal digits for each of so many bytes.</summary>
    public static string Hex(int byteCount) => Convert.ToHexStringLower(Bytes(byteCount));
}
