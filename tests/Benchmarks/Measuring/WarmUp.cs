using System.Collections.Generic;
using System.Diagnostics;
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
    private const int SecondsMax = 400;    // three brokers of Kafka compile for minutes on two cores
    private const int TurnsMax = 30;
    private const double Tolerance = 0.05;

    /// <summary>Returns false if the time ended before the nodes were warm.</summary>
    public static async Task<bool> Run(Load load)
    {
        var (costsUs, calmCount, watch) = (new List<double>(), 0, Stopwatch.StartNew());
        while (watch.Elapsed.TotalSeconds < SecondsMax)
        {
            var (us, isCalm) = await Turn(load);
            costsUs.Add(us);
            calmCount = isCalm ? calmCount + 1 : 0;
            if (calmCount > Window && IsLevel(costsUs))
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>Repeats a turn in which the nodes compile, as they may again after another load.</summary>
    public static async Task<(double Us, bool IsCalm)> CalmTurn(Load load)
    {
        var turn = await Turn(load);
        for (var count = 1; count < TurnsMax && !turn.IsCalm; count++)
        {
            turn = await Turn(load);
        }
        return turn;
    }

    private static async Task<(double Us, bool IsCalm)> Turn(Load load)
    {
        var (beforeUs, threads) = (load.Cluster.ProcessorUs, ThreadTimes.Read(load.Cluster.Nodes));
        var us = await load.MeasureUs();
        var compiledUs = ThreadTimes.Since(threads, load.Cluster.Nodes)
            .Where(static it => ThreadTimes.IsCompiler(it.Name))
            .Sum(static it => it.Us);
        return (us, compiledUs < 2 * Tolerance * (load.Cluster.ProcessorUs - beforeUs));
    }

    private static bool IsLevel(List<double> costs) => FigureSheet.Median(costs.TakeLast(Window))
        >= (1 - Tolerance) * FigureSheet.Median(costs.SkipLast(Window).TakeLast(Window));
}
