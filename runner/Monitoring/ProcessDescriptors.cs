using System;
using System.Globalization;
using System.IO;
using System.Linq;

namespace Testbed.Runner.Monitoring;

/// <summary>Reads how many file descriptors this process has, and may have, on Linux.</summary>
internal static class ProcessDescriptors
{
    /// <summary>The soft limit; null if it is unknown or infinite.</summary>
    public static long? Max { get; } = Try(static () => File.ReadLines("/proc/self/limits")
        .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(static words => words is ["Max", "open", "files", not "unlimited" and var soft, ..]
            ? long.Parse(soft, CultureInfo.InvariantCulture)
            : (long?)null)
        .Max());

    public static long? Count() =>
        Try(static () => Directory.EnumerateFileSystemEntries("/proc/self/fd").Count());

    /// <summary>
    /// Estimates whether this many descriptors are free. Linux allocates the lowest free number, so a new
    /// descriptor shows how many can remain.
    /// </summary>
    public static bool AreFree(int count) => Max is null || Max - count >= Try(static () =>
    {
        using var next = File.OpenHandle("/dev/null");
        return next.DangerousGetHandle();
    });

    private static long? Try(Func<long?> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
