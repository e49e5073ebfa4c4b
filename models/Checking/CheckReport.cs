using System.Collections.Generic;

namespace Testbed.Models.Checking;

/// <summary>The intermediate or final result of a model checker run.</summary>
/// <param name="States">The number of distinct states reached.</param>
/// <param name="Steps">The number of steps taken, including steps to states that were already known.</param>
/// <param name="Depth">The number of steps from the initial state to the farthest state.</param>
/// <param name="IsComplete">True if all reachable states were visited.</param>
/// <param name="Violation">A description of the violated invariant, or null if none was violated.</param>
/// <param name="Trace">The shortest path to the violation, with one sentence per step.</param>
public sealed record CheckReport(
    int States, long Steps, int Depth, bool IsComplete, string? Violation, IReadOnlyList<string> Trace)
{
    public override string ToString() => Violation is null
        ? $"{States} states, {Steps} steps, depth {Depth}{(IsComplete ? "" : ", not complete")}"
        : $"{Violation}, after:\n  {string.Join("\n  ", Trace)}";
}
