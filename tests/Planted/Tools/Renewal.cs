using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Sim.Plans;
using Testbed.Sim.Shrink;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Planted;

/// <summary>
/// Replaces the witnesses that no longer show their bugs. Most have only lost their luck, so the renewal
/// first tries other seeds, then shifted faults, and only then drawn plans.
/// </summary>
internal sealed class Renewal(PlantedCopy copy, RenewalSettings settings, TextWriter output)
{
    private static TimeSpan Now => Environment.CpuUsage.TotalTime;

    /// <summary>Returns whether each bug has a working witness afterwards.</summary>
    public bool RenewAll(IReadOnlyList<PlantedBug> bugs)
    {
        output.WriteLine($"compiling and checking {bugs.Count} bugs");
        var spoilt = new List<PlantedBug>();
        var left = new List<PlantedBug>();
        foreach (var (index, bug) in bugs.Index())
        {
            var state = Check(bug, $"[{index + 1}/{bugs.Count}] {bug}");
            if (state == WitnessState.Spoilt)
            {
                spoilt.Add(bug);
            }
            else if (state == WitnessState.FailsWithoutBug)
            {
                left.Add(bug);
            }
        }
        var spoiltCount = spoilt.Count;
        var renewedCount = spoilt.RemoveAll(TryOtherSeeds);
        renewedCount += spoilt.RemoveAll(TryShiftedFaults);
        renewedCount += spoilt.RemoveAll(TryDrawnPlans);
        output.WriteLine($"{bugs.Count} witnesses: {spoiltCount} spoilt, {renewedCount} renewed");
        if (left.Count > 0)
        {
            output.WriteLine($"FAIL WITHOUT THEIR BUGS, so mend the cause: {string.Join(' ', left)}");
        }
        if (spoilt.Count > 0)
        {
            output.WriteLine($"NOT RENEWED, so raise --seconds and --from: {string.Join(' ', spoilt)}");
        }
        return left.Count + spoilt.Count == 0;
    }

    private WitnessState Check(PlantedBug bug, string label)
    {
        if (WitnessOf(bug) is not { } plan)
        {
            output.WriteLine($"{label}: has no witness");
            return WitnessState.Spoilt;
        }
        var text = PlanText.Write(plan);
        if (copy.RunWithoutBug(text) is { } sound)
        {
            output.WriteLine($"{label}: fails without the bug, {sound}");
            return WitnessState.FailsWithoutBug;
        }
        var broken = copy.Run(bug, text);
        if (!Shows(bug, broken))
        {
            output.WriteLine($"{label}: spoilt, breaks {broken?.ToString() ?? "nothing"}");
            return WitnessState.Spoilt;
        }
        output.WriteLine($"{label}: works, breaks {broken}");
        if (settings.ShrinksAll)
        {
            Save(bug, Shrink(bug, plan));
        }
        return WitnessState.Works;
    }

    private bool TryOtherSeeds(PlantedBug bug) => WitnessOf(bug) is { } old
        && Try(bug, "other seeds", WitnessCandidates.WithOtherSeeds(old, settings.FirstSeed), isDrawn: false);

    private bool TryShiftedFaults(PlantedBug bug) => WitnessOf(bug) is { Faults.Count: > 0 } old
        && Try(bug, "shifts", WitnessCandidates.WithShiftedFaults(old, settings.FirstSeed), isDrawn: false);

    private bool TryDrawnPlans(PlantedBug bug) =>
        Try(bug, "drawn plans", WitnessCandidates.Drawn(bug, WitnessOf(bug), settings), isDrawn: true);

    private bool Try(PlantedBug bug, string step, IEnumerable<Plan> candidates, bool isDrawn)
    {
        var end = Now + settings.StepTime;
        var others = new SortedSet<string>(StringComparer.Ordinal);
        var count = 0;
        foreach (var plan in candidates.TakeWhile(_ => Now < end))
        {
            count++;
            var broken = copy.Run(bug, PlanText.Write(plan));
            if (broken is null || !PassesWithoutBug(bug, plan))
            {
                continue;
            }
            if (Shows(bug, broken))
            {
                output.WriteLine($"{bug}: renewed by number {count} of the {step}, breaks {broken}");
                Save(bug, isDrawn || settings.ShrinksAll ? Shrink(bug, plan) : plan);
                return true;
            }
            others.Add(broken.Promise);
        }
        if (count > 0)
        {
            var instead = others.Count > 0 ? $"; it broke only {string.Join(", ", others)}" : "";
            output.WriteLine($"{bug}: none of {count} {step} shows it{instead}");
        }
        return false;
    }

    /// <summary>A plan that fails without the bug has found another bug, so it is saved.</summary>
    private bool PassesWithoutBug(PlantedBug bug, Plan plan)
    {
        var text = PlanText.Write(plan);
        if (copy.RunWithoutBug(text) is not { } broken)
        {
            return true;
        }
        var folder = Directory.CreateDirectory(Path.Combine(RepositoryFolder.Root, "artifacts", "failures"));
        var path = Path.Combine(folder.FullName, $"{bug}-{plan.Seed}.json");
        File.WriteAllText(path, text);
        output.WriteLine($"{path} fails without the bug, {broken}");
        return false;
    }

    private Plan Shrink(PlantedBug bug, Plan plan)
    {
        var end = Now + settings.StepTime;
        Shrinker shrinker = null!;
        shrinker = new Shrinker(Run, int.MaxValue);
        var small = shrinker.Shrink(plan)!;
        output.WriteLine(
            $"{bug}: shrunk in {shrinker.RunCount} runs to {small.Faults.Count} faults, "
            + $"{small.Clients.Count} clients and {small.DurationMs} ms");
        return PassesWithoutBug(bug, small) ? small : plan;

        string? Run(Plan candidate)
        {
            if (Now >= end)
            {
                shrinker.Stop();
            }
            return copy.Run(bug, PlanText.Write(candidate))?.Promise;
        }
    }

    /// <summary>A new bug may name no promise yet. Then the output tells which promise it breaks.</summary>
    private static bool Shows(PlantedBug bug, Breach? broken) =>
        broken is not null && (bug.Promises.Count == 0 || bug.Promises.Contains(broken.Promise));

    private static Plan? WitnessOf(PlantedBug bug) =>
        File.Exists(bug.Witness) ? PlanText.Read(File.ReadAllText(bug.Witness)) : null;

    private static void Save(PlantedBug bug, Plan plan) =>
        File.WriteAllText(bug.Witness, PlanText.Write(plan with { Outcome = null }));

    private enum WitnessState
    {
        Works,
        Spoilt,
        FailsWithoutBug,
    }
}

/// <param name="StepTime">The processor time for each step of each witness, including a shrink.</param>
internal sealed record RenewalSettings(TimeSpan StepTime)
{
    public ulong FirstSeed { get; init; } = 1;

    /// <summary>The features of all drawn plans. If there is none, each seed chooses its own.</summary>
    public IReadOnlyList<string> Features { get; init; } = [];

    /// <summary>Whether all witnesses are shrunk. Otherwise only drawn plans are.</summary>
    public bool ShrinksAll { get; init; }
}
