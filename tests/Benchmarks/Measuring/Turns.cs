using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Benchmarks;

/// <summary>Lets products and loads take turns, so that noise hits all of them alike.</summary>
internal static class Turns
{
    /// <summary>The rounds of a measurement whose turns take about a second.</summary>
    public const int Many = 5;

    /// <summary>The rounds of a measurement with longer turns.</summary>
    public const int Few = 3;

    /// <summary>Returns the items once for each round. Every second round has the opposite order.</summary>
    public static IEnumerable<T> Of<T>(IEnumerable<T> items, int roundCount) =>
        Enumerable.Range(0, roundCount).SelectMany(round => round % 2 == 0 ? items : items.Reverse());

    /// <summary>Warms the loads up, and adds their processor time in each round.</summary>
    public static async Task Measure(FigureSheet sheet, IReadOnlyList<Load> loads)
    {
        await Warm(sheet, loads);
        foreach (var load in Of(loads, Many))
        {
            sheet.Add(load.Row, load.Cluster.Name, await Take(sheet, load) / load.Unit.Us, load.Unit.Name);
            load.OnMeasured?.Invoke();
        }
    }

    /// <summary>Returns the processor time for each request or record of a warm load.</summary>
    public static async Task<double> Take(FigureSheet sheet, Load load)
    {
        var (us, isCalm) = await WarmUp.CalmTurn(load);
        if (!isCalm)
        {
            sheet.MarkCold(load.Row, load.Cluster.Name);
        }
        return us;
    }

    public static async Task Warm(FigureSheet sheet, IEnumerable<Load> loads)
    {
        foreach (var load in loads)
        {
            if (!await WarmUp.Run(load))
            {
                sheet.MarkCold(load.Row, load.Cluster.Name);
            }
        }
    }
}
