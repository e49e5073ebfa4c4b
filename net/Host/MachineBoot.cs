using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security;
using System.Text;
using Microsoft.Win32;

namespace Testbed.Net;

/// <summary>Reads an id that changes with every boot of the machine.</summary>
internal static class MachineBoot
{
    private const string LinuxFile = "/proc/sys/kernel/random/boot_id";
    private const string WindowsKey = @"HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Control\Session Manager"
        + @"\Memory Management\PrefetchParameters";

    /// <summary>The boot id; empty if the system has none.</summary>
    public static string Id { get; } = Read();

    private static string Read()
    {
        try
        {
            return OperatingSystem.IsWindows() ? $"{Registry.GetValue(WindowsKey, "BootId", null)}"
                : OperatingSystem.IsMacOS() ? ReadOnMac()
                : File.ReadAllText(LinuxFile).Trim();
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or SecurityException)
        {
            return "";
        }
    }

    [SupportedOSPlatform("macos")]
    private static string ReadOnMac()
    {
        var text = new byte[64];
        nint size = text.Length;
        return sysctlbyname([.. "kern.bootsessionuuid\0"u8], text, ref size, 0, 0) == 0
            ? Encoding.ASCII.GetString(text).TrimEnd('\0')
            : "";
    }

    [SupportedOSPlatform("macos")]
    [DllImport("libc")]
    private static extern int sysctlbyname(
        byte[] name, [Out] byte[] value, ref nint size, nint newValue, nint newSize);
}
