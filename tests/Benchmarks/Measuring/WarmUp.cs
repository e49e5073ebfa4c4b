using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Repeats a load until its processor time has stopped falling. A runtime that is busy compiling can have a
/// high cost that stays level, so its compiler threads must have calmed down too.
/// </summary>
internal static class WarmUp
{
    private const int Window = 3;
    private const int SecondsMax = 120;
    private const double Tolerance = 0.05;

    /// <summary>Returns false if the time ended before the nodes were warm.</summary>
    public static async Task<bool> Run(Load load)
    {
        var (costsUs, calmCount, watch) = (new List<double>(), 0, Stopwatch.StartNew());
        while (watch.Elapsed.TotalSeconds < SecondsMax)
        {
            var (beforeUs, compilersUs) = (load.Cluster.ProcessorUs, ReadCompilers(load.Cluster.Nodes));
            costsUs.Add(await load.MeasureUs());
            var compiledUs = ReadCompilers(load.Cluster.Nodes)
                .Sum(it => it.Value - compilersUs.GetValueOrDefault(it.Key));
            var isCalm = compiledUs < 2 * Tolerance * (load.Cluster.ProcessorUs - beforeUs);
            calmCount = isCalm ? calmCount + 1 : 0;
            if (calmCount > Window && IsLevel(costsUs))
            {
                return true;
            }
        }
        return false;
    }

    private static bool IsLevel(List<double> costs) => FigureSheet.Median(costs.TakeLast(Window))
        >= (1 - Tolerance) * FigureSheet.Median(costs.SkipLast(Window).TakeLast(Window));

    /// <summary>Returns the processor time of each compiler thread. Only Linux tells it.</summary>
    private static Dictionary<string, double> ReadCompilers(Process[] nodes)
    {
        var times = new Dictionary<string, double>();
        var folders = nodes.Select(static it => $"/proc/{it.Id}/task").Where(Directory.Exists);
        foreach (var thread in folders.SelectMany(Directory.GetDirectories))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").Split(' ') is ["C1" or "C2", _] or [_, "Tiered", _])
                {
                    var fields = File.ReadAllText($"{thread}/stat").Split(") ")[1].Split(' ');
                    times[thread] = (long.Parse(fields[11]) + long.Parse(fields[12])) * 10_000;
                }
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }
        return times;
    }
}
