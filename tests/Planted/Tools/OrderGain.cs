using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Planted;

/// <summary>
/// Measures how soon drawn plans find each planted bug, in time order and with the portfolio of orders.
/// </summary>
internal static class OrderGain
{
    /// <summary>Prints for each bug the first failing seed and the processor time of both searches.</summary>
    public static void Measure(IReadOnlyList<PlantedBug> bugs, TimeSpan timeMax, TextWriter output)
    {
        var copy = new PlantedCopy(bugs);
        output.WriteLine("bug\tseed in time order\tseconds\tseed with orders\tseconds");
        foreach (var bug in bugs)
        {
            copy.Run(bug, File.ReadAllText(bug.Witness));    // compiles most of the code
            Search[] both = [new(bug, OrderShare.None), new(bug, OrderShare.All)];

            // The searches take turns, so that other load on the machine slows both alike.
            while (both.Where(it => !it.HasFound && it.Used < timeMax).MinBy(it => it.Used) is { } next)
            {
                next.TryNextSeed(copy);
            }
            output.WriteLine($"{bug.Name}\t{both[0]}\t{both[1]}");
        }
    }

    private sealed class Search(PlantedBug bug, OrderShare orders)
    {
        private ulong _seed;

        public TimeSpan Used { get; private set; }

        public bool HasFound { get; private set; }

        public void TryNextSeed(PlantedCopy copy)
        {
            var before = Environment.CpuUsage.TotalTime;
            var plan = PlanDraw.Of(
                ++_seed, bug.Mode, null, null, orders, TransactionShare.Some, SecurityShare.Some);
            HasFound = copy.Run(bug, PlanText.Write(plan)) is not null;
            Used += Environment.CpuUsage.TotalTime - before;
        }

        public override string ToString() => $"{(HasFound ? _seed : null)}\t{Used.TotalSeconds:F1}";
    }
}
