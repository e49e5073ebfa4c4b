using System;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>
/// Measures how soon drawn plans find each planted bug, in time order and with the portfolio of orders. Each
/// test adds a row to order-gain.tsv beside the assembly: the bug, then the first failing seed and the
/// seconds of processor time for both searches. The time is that of the process, so run these tests alone.
/// </summary>
public sealed class OrderGainTests
{
    private static readonly TimeSpan ProcessorTimeMax = TimeSpan.FromMinutes(double.Parse(
        Environment.GetEnvironmentVariable("TESTBED_SWEEP_MINUTES") ?? "10", CultureInfo.InvariantCulture));

    [LongTheory]
    [MemberData(nameof(PlantedBugs.Names), MemberType = typeof(PlantedBugs))]
    public void Orders_lose_no_bug(string name)
    {
        var bug = PlantedBugs.Find(name);
        var run = WitnessRuns.With(bug);
        Assert.NotNull(run(File.ReadAllText(bug.Witness)));    // also compiles most of the code
        var (inTime, ordered) = (new Search(bug, OrderShare.None), new Search(bug, OrderShare.All));

        // The searches take turns, so that other load on the machine slows both alike.
        Search[] both = [inTime, ordered];
        while (both.Where(static it => !it.HasEnded).MinBy(static it => it.Used) is { } next)
        {
            next.TryNextSeed(run);
        }
        var row = $"{name}\t{inTime}\t{ordered}\n";
        File.AppendAllText(Path.Combine(AppContext.BaseDirectory, "order-gain.tsv"), row);
        Assert.True(ordered.HasFound || !inTime.HasFound, row);
    }

    private sealed class Search(PlantedBug bug, OrderShare orders)
    {
        private ulong _seed;

        public TimeSpan Used { get; private set; }

        public bool HasFound { get; private set; }

        public bool HasEnded => HasFound || Used >= ProcessorTimeMax;

        public void TryNextSeed(Func<string, string?> run)
        {
            var before = Environment.CpuUsage.TotalTime;
            var plan = PlanDraw.Of(
                ++_seed, bug.Mode, null, null, orders, TransactionShare.Some, SecurityShare.Some);
            HasFound = run(PlanText.Write(plan)) is not null;
            Used += Environment.CpuUsage.TotalTime - before;
        }

        public override string ToString() => $"{(HasFound ? _seed : null)}\t{Used.TotalSeconds:F1}";
    }
}
