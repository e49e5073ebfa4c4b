using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Suspends and resumes the backends of a private server, which are processes of this machine.
/// </summary>
internal static class BackendSignals
{
    private const int NoSuchProcess = 3;

    [SupportedOSPlatformGuard("linux")]
    [SupportedOSPlatformGuard("macos")]
    public static bool AreSupported => OperatingSystem.IsLinux() || OperatingSystem.IsMacOS();

    /// <summary>Sends SIGSTOP.</summary>
    public static void Suspend(int pid) => Send(pid, OperatingSystem.IsLinux() ? 19 : 17);

    /// <summary>Sends SIGCONT.</summary>
    public static void Resume(int pid) => Send(pid, OperatingSystem.IsLinux() ? 18 : 19);

    private static void Send(int pid, int signal)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pid);
        if (!AreSupported)
        {
            throw new PlatformNotSupportedException("This system cannot suspend a process.");
        }
        if (Kill(pid, signal) != 0 && Marshal.GetLastPInvokeError() != NoSuchProcess)
        {
            throw new IOException($"Its backend takes no signal: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [SupportedOSPlatform("linux")]
    [SupportedOSPlatform("macos")]
    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Kill(int pid, int signal);
}
