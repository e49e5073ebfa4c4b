using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Planted;

/// <summary>Runs plans in this process, with one of the given bugs or with none.</summary>
/// <remarks>The bugs that change only bodies share one compilation. Each other bug needs its own.</remarks>
internal sealed class PlantedCopy(IReadOnlyList<PlantedBug> bugs)
{
    private readonly Lazy<MutatedAssemblies> _switched = new(() => new MutatedAssemblies(
        RoomCompiler.Compile(SwitchedSources.Of(bugs.Where(SwitchedSources.CanSwitch)))));

    private readonly ConcurrentDictionary<string, MutatedAssemblies> _byBug = new();

    /// <summary>Returns null if the run keeps all promises.</summary>
    public Breach? Run(PlantedBug bug, string plan) =>
        Run(_byBug.GetOrAdd(bug.Name, _ => AssembliesOf(bug)), plan, bug.Name);

    /// <inheritdoc cref="Run(PlantedBug, string)"/>
    public Breach? RunWithoutBug(string plan) => Run(_switched.Value, plan, "no bug");

    private MutatedAssemblies AssembliesOf(PlantedBug bug) => SwitchedSources.CanSwitch(bug)
        ? _switched.Value
        : new MutatedAssemblies(RoomCompiler.Compile(MutatedSources.Of(bug)));

    private static Breach? Run(MutatedAssemblies assemblies, string plan, string threadName) =>
        assemblies.Call<string[]>(Replay, plan, threadName) is [var promise, var words]
            ? new Breach(promise, words)
            : null;

    private static string[] Replay(string plan, string threadName)
    {
        var previous = Thread.CurrentThread.Name;
        Thread.CurrentThread.Name = threadName;
        try
        {
            var broken = new PlanRun(PlanText.Read(plan)).Run().Violation?.Promise;
            return broken is null ? [] : [broken.Id, broken.Words];
        }
        finally
        {
            Thread.CurrentThread.Name = previous;
        }
    }
}

/// <summary>The id of the promise that a run has broken, and the oracle's message.</summary>
internal sealed record Breach(string Promise, string Words)
{
    public override string ToString() => $"{Promise}: {Words}";
}
