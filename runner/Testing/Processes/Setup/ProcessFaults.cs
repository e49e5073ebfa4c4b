using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Setup;

/// <summary>The aimed faults that can hit real processes.</summary>
internal static class ProcessFaults
{
    /// <summary>The time from the SIGTERM of a deployment to its SIGKILL.</summary>
    public const long GraceMs = 10_000;

    public static IReadOnlyList<CallEffect> All { get; } =
    [
        CallEffect.Kill, CallEffect.Hang, CallEffect.Deploy, CallEffect.Freeze, CallEffect.Rebalance,
        CallEffect.LoseResponse, CallEffect.Refuse, CallEffect.Restart, CallEffect.DropConnections,
        CallEffect.Outage, CallEffect.Slow, CallEffect.Hold, CallEffect.Fail,
    ];

    /// <summary>The faults that need --relay or --http.</summary>
    public static IReadOnlyList<CallEffect> OfServers { get; } =
        [CallEffect.DropConnections, CallEffect.Outage];

    /// <summary>The faults that this system cannot cause. Windows has no signals.</summary>
    public static IReadOnlyList<CallEffect> Impossible { get; } =
        OperatingSystem.IsWindows() ? [CallEffect.Deploy, CallEffect.Freeze] : [];

    /// <summary>The names that --faults takes, including those of hazards.</summary>
    public static IEnumerable<string> Names => All.Select(EffectNames.Of)
        .Concat(HazardChoice.Possible.Select(static kind => CallWords.Name(kind)));

    /// <summary>Whether such a call goes through --relay or --http.</summary>
    public static bool IsToServer(ServiceCallKind call) =>
        call is ServiceCallKind.ServerCommand or ServiceCallKind.Http;

    /// <summary>Whether a run can carry the fault out. A replay line may have been edited.</summary>
    public static bool IsPossible(AtCall fault) => fault.Effect switch
    {
        CallEffect.DropConnections or CallEffect.Outage => IsToServer(fault.Call),
        CallEffect.Refuse or CallEffect.Restart =>
            !IsToServer(fault.Call) && fault.Call != ServiceCallKind.HttpServe,
        CallEffect.Fail when fault.IsAfter => IsToServer(fault.Call) && fault.Repeats == 0,
        CallEffect.Fail => IsToServer(fault.Call) || fault.Call == ServiceCallKind.Produce,
        _ => All.Contains(fault.Effect),
    };
}
