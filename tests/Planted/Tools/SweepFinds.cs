using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Planted;

/// <summary>Measures how many seeds the default sweep needs for each planted bug.</summary>
internal static class SweepFinds
{
    public static void Measure(
        IReadOnlyList<PlantedBug> bugs, TimeSpan timeMax, (uint Finds, ulong Seeds) most, TextWriter output)
    {
        var copy = new PlantedCopy(bugs);
        output.WriteLine("bug\tseeds tried\tfailing seeds");
        foreach (var bug in bugs)
        {
            copy.Run(bug, PlanText.Write(PlanDraw.OfSweep(0)));    // compiles most of the code
            var (end, seed, finds) = (Environment.CpuUsage.TotalTime + timeMax, 0UL, new List<string>());
            while (finds.Count < most.Finds && seed < most.Seeds && Environment.CpuUsage.TotalTime < end)
            {
                var plan = PlanDraw.OfSweep(++seed);
                if (MayReach(bug, plan) && copy.Run(bug, PlanText.Write(plan)) is { } broken
                    && copy.RunWithoutBug(PlanText.Write(plan)) is null)
                {
                    finds.Add($"{seed} ({broken.Promise})");
                }
            }
            output.WriteLine($"{bug.Name}\t{seed}\t{string.Join(", ", finds)}");
        }
    }

    /// <summary>Only these operators run the code of engine/Maintenance.</summary>
    private static bool MayReach(PlantedBug bug, Plan plan) => bug.Edits.Any(edit =>
        !edit.File.StartsWith("engine/Maintenance/", StringComparison.Ordinal)
        || plan.Clients.Any(client => client switch
        {
            BackupTakerPlan => IsIn(edit, "Backups", "Planning", "Queries"),
            HealthWatcherPlan => IsIn(edit, "Health", "Queries"),
            _ => client is MaintainerPlan && !IsIn(edit, "Backups"),
        }));

    private static bool IsIn(SourceEdit edit, params string[] folders) =>
        folders.Contains(edit.File.Split('/')[2]);
}
