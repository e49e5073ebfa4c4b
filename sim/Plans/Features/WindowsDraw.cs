using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>
/// Gives all disks the rules of Windows, and crashes brokers while they rename directories.
/// </summary>
internal static class WindowsDraw
{
    private const int FirstId = 2_900_001;
    private const long DownMsMax = 1_500;

    public static Plan AddTo(Plan plan, Prng random)
    {
        var brokers = plan.Nodes.Where(static node => node.IsBroker).Select(static node => node.Id).ToList();
        var draw = new FaultDraw(random, brokers, [], [], DownMsMax);
        var crashes = Enumerable.Range(FirstId, plan.Faults is [] ? 0 : random.Below(4))
            .Select(
                id => CrashInRename.Draw(draw) with { Id = id, AtMs = random.Below(plan.DurationMs / 2) });
        return plan with
        {
            Disk = plan.Disk with { HasWindowsRules = true },
            Faults = [.. plan.Faults.Concat(crashes).OrderBy(static fault => fault.AtMs)],
        };
    }
}
