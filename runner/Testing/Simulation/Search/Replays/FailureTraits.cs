using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Tells failures apart by how they look, and by the kinds of faults that they need.</summary>
internal static class FailureTraits
{
    private const string Kill = "kill";

    /// <summary>Names the code that has thrown too, because all assertions of one sort look alike.</summary>
    public static string SymptomOf(Trial failed)
    {
        var (promise, error) = (failed.Run.World.Violation!.Promise, failed.Run.Error);
        if (error is BrokenExpectationException { Name: [_, ..] name })
        {
            return $"{promise.Id}: {name}";
        }
        var thrower =
            error is null or DeliveryException or BrokenExpectationException ? null : ThrowerOf(error);
        return $"{promise.Id}: {Symptoms.Of(promise.Words)}{(thrower is null ? "" : $" in {thrower}")}";
    }

    /// <summary>Returns the kinds of the run's faults, holds and hazard.</summary>
    public static List<string> NeedsOf(Trial trial) =>
    [
        .. trial.Plan.Faults.Select(KindOf)
            .Concat(trial.Case.Hazard is { } hazard ? [hazard.Entry.Name] : [])
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Returns the case without its faults of this kind.</summary>
    public static ScenarioCase Without(Trial trial, string kind) => trial.Case with
    {
        Aimed = [.. trial.Case.Aimed.Where(one => KindOf(one) != kind)],
        Steps = [.. trial.Case.Steps.Where(one => KindOf(one) != kind)],
        Holds = kind == HeldThread.Named ? [] : trial.Case.Holds,
        Hazard = trial.Case.Hazard?.Entry.Name == kind ? null : trial.Case.Hazard,
        Faults =
        [
            .. trial.Plan.Faults.Where(one => one is not (AtCall or HeldThread or AtStep))
                .Where(one => KindOf(one) != kind)
                .Select(static one => one.Id),
        ],
    };

    /// <summary>Returns the innermost frame outside .NET and the libraries for tests.</summary>
    public static StackFrame? OwnFrameOf(Exception error) => new StackTrace(error, fNeedFileInfo: true)
        .GetFrames()
        .FirstOrDefault(static one => one.GetMethod()?.DeclaringType?.Assembly.GetName().Name is { } name
            && !RewriteScope.IsShared(name) && !RewriteScope.SharesStatics(name));

    /// <summary>Faults that a service cannot tell apart have one kind.</summary>
    private static string KindOf(Fault fault) => fault switch
    {
        { Companion: { } inner } => KindOf(inner),
        AtCall { Effect: CallEffect.Kill or CallEffect.Hang or CallEffect.Deploy } => Kill,
        AtCall { Effect: CallEffect.Outage } one when AtCall.IsToDependency(one.Call) =>
            CallWords.Name(CallEffect.Fail),
        AtStep step => step.Effect == StepEffect.PowerCut ? Kill : CallWords.Name(step.Effect),
        AtCall aimed => CallWords.Name(aimed.Effect),
        ProcessCrash or PowerCut when fault.Nodes.Min() >= ScenarioPlan.FirstMachine => Kill,
        Pause when fault.Nodes.Min() >= ScenarioPlan.FirstMachine => CallWords.Name(CallEffect.Freeze),
        NetworkPartition => CallWords.Name(CallEffect.CutOff),
        _ => fault.Kind,
    };

    /// <summary>Returns the class of <see cref="OwnFrameOf"/>.</summary>
    private static string? ThrowerOf(Exception error)
    {
        var type = OwnFrameOf(error)?.GetMethod()?.DeclaringType;
        while (type is { Name: ['<', ..], DeclaringType: { } outer })
        {
            type = outer;    // the numbers in the compiler's names change with each edit
        }
        return type?.Name;
    }
}
