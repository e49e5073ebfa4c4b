using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;

namespace Testbed.Runner.Monitoring;

/// <summary>The bytes and calls that Linux has counted for this process (KIP-551, KIP-1291).</summary>
internal static class ProcessIo
{
    public const string Path = "/proc/self/io";

    public static IReadOnlyList<string> Names => OperatingSystem.IsLinux()
        ? ["rchar", "wchar", "syscr", "syscw", "read_bytes", "write_bytes", "cancelled_write_bytes"]
        : [];

    /// <summary>Returns null if the kernel keeps no such counts, or hides them.</summary>
    public static long? Read(string name)
    {
        try
        {
            var rows = File.ReadLines(Path).Select(static line => line.Split(": "));
            return rows.FirstOrDefault(row => row[0] == name) is [_, var count]
                ? long.Parse(count, CultureInfo.InvariantCulture)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
