using System;
using System.Collections.Generic;
using System.IO;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Planted;

/// <summary>Measures how many seeds the default sweep needs for each planted bug.</summary>
internal static class SweepFinds
{
    public static void Measure(
        IReadOnlyList<PlantedBug> bugs, TimeSpan timeMax, uint findsMax, TextWriter output)
    {
        var copy = new PlantedCopy(bugs);
        output.WriteLine("bug\tseeds tried\tfailing seeds");
        foreach (var bug in bugs)
        {
            copy.Run(bug, File.ReadAllText(bug.Witness));    // compiles most of the code
            var (end, seed, finds) = (Environment.CpuUsage.TotalTime + timeMax, 0UL, new List<string>());
            while (finds.Count < findsMax && Environment.CpuUsage.TotalTime < end)
            {
                if (copy.Run(bug, PlanText.Write(PlanDraw.OfSweep(++seed))) is { } broken)
                {
                    finds.Add($"{seed} ({broken.Promise})");
                }
            }
            output.WriteLine($"{bug.Name}\t{seed}\t{string.Join(", ", finds)}");
        }
    }
}
