using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;

namespace Testbed.Tests.Benchmarks;

/// <summary>Reads the processor time of single threads. Only Linux tells it.</summary>
internal static class ThreadTimes
{
    private const int UsPerTick = 10_000;

    /// <summary>Returns the name and the time of each thread of these processes, by its folder.</summary>
    public static Dictionary<string, (string Name, double Us)> Read(Process[] nodes)
    {
        var times = new Dictionary<string, (string, double)>();
        var folders = nodes.Select(static it => $"/proc/{it.Id}/task").Where(Directory.Exists);
        foreach (var thread in folders.SelectMany(Directory.GetDirectories))
        {
            try
            {
                var fields = File.ReadAllText($"{thread}/stat").Split(") ")[1].Split(' ');
                var us = (long.Parse(fields[11]) + long.Parse(fields[12])) * UsPerTick;
                times[thread] = (File.ReadAllText($"{thread}/comm").TrimEnd(), us);
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }
        return times;
    }

    /// <summary>Returns the time that each thread has used since an earlier <see cref="Read"/>.</summary>
    public static List<(string Name, double Us)> Since(
        Dictionary<string, (string Name, double Us)> before, Process[] nodes) =>
        [.. Read(nodes).Select(it => (it.Value.Name, it.Value.Us - before.GetValueOrDefault(it.Key).Us))];

    public static bool IsCompiler(string name) => name.Split(' ') is ["C1" or "C2", _] or [_, "Tiered", _];
}
