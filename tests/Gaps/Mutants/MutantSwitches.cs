using System.Collections.Generic;

namespace Testbed.Tests.Gaps;

/// <summary>The mutated engine calls this class. A worker process runs one plan at a time.</summary>
public static class MutantSwitches
{
    private static readonly HashSet<int> SwitchedOn = [];

    /// <summary>The mutants that made a difference in this run, or would have made one.</summary>
    internal static HashSet<int> Reached { get; } = [];

    /// <summary>Called only where the mutant and the original code differ.</summary>
    public static bool IsOn(int mutant)
    {
        Reached.Add(mutant);
        return SwitchedOn.Contains(mutant);
    }

    internal static void BeginRun(IEnumerable<int> switchedOn)
    {
        Reached.Clear();
        SwitchedOn.Clear();
        SwitchedOn.UnionWith(switchedOn);
    }
}
