using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures the processor time of rounds of a load, until it has stopped falling. A runtime that is busy
/// compiling can have a high cost that stays level, so its compiler threads must have calmed down too.
/// </summary>
internal sealed class WarmCost(Process[] nodes)
{
    private const int Window = 3;
    private const int RoundsMax = 60;
    private const double Tolerance = 0.05;

    private readonly List<double> _costsUs = [];
    private Dictionary<string, double> _compilersUs = [];
    private double _usedUs;
    private int _calmCount;

    /// <summary>The microseconds for each unit of work, as the median of the last rounds.</summary>
    public double Us => Median(_costsUs.TakeLast(Window));

    /// <summary>Text for the end of a figure, if the rounds ended before the nodes were warm.</summary>
    public string Remark => IsWarm ? "" : ", not yet warm";

    private bool IsWarm => _costsUs.Count > Window && _calmCount >= Window
        && Us >= (1 - Tolerance) * Median(_costsUs.SkipLast(Window).TakeLast(Window));

    private double UsedUs => nodes.Sum(static it => it.TotalProcessorTime.TotalMicroseconds);

    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }

    /// <summary>Returns false if no further round is needed.</summary>
    public bool BeginRound()
    {
        (_usedUs, _compilersUs) = (UsedUs, ReadCompilers());
        return !IsWarm && _costsUs.Count < RoundsMax;
    }

    public void EndRound(long unitCount)
    {
        var usedUs = UsedUs - _usedUs;
        var compiledUs = ReadCompilers().Sum(it => it.Value - _compilersUs.GetValueOrDefault(it.Key));
        _calmCount = compiledUs < 2 * Tolerance * usedUs ? _calmCount + 1 : 0;
        _costsUs.Add(usedUs / unitCount);
    }

    /// <summary>Returns the processor time of each compiler thread. Only Linux tells it.</summary>
    private Dictionary<string, double> ReadCompilers()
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
