using System.Collections.Generic;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Verdicts;

/// <summary>The conclusion from a profile and the record of a run.</summary>
/// <param name="Kind">The outcome, or what the run must do to reach one.</param>
/// <param name="Finding">What is wrong or missing; null if the results are right.</param>
internal sealed record Verdict(VerdictKind Kind, RunFinding? Finding = null)
{
    public Judgement Judgement { get; init; }

    public StoreContent Store { get; init; }

    /// <summary>
    /// Whether more waiting could have changed a failure. Such a failure counts only if it happens again.
    /// </summary>
    public bool MustRepeat { get; init; }

    /// <summary>The value of --accept that covers the finding.</summary>
    public KnownFailure? Acceptance { get; init; }

    /// <summary>For <see cref="VerdictKind.NeedsBaseline"/>, the inputs that it leaves out.</summary>
    public IReadOnlyList<int> Skipped { get; init; } = [];

    public bool IsFinal =>
        Kind is VerdictKind.Passed or VerdictKind.Accepted or VerdictKind.Failed or VerdictKind.Undecided;

    /// <summary>A pure function. The same profile and record give the same verdict.</summary>
    public static Verdict Of(ServiceProfile profile, RunRecord run) => new RunJudge(profile, run).Judge();
}

internal enum VerdictKind
{
    /// <summary>The run must wait.</summary>
    Open,

    /// <summary>The run must call the command of --check.</summary>
    NeedsCheck,

    /// <summary>Only a new process can show whether a missing record still lies in an outbox.</summary>
    NeedsRestart,

    /// <summary>The profile lacks a baseline without parked inputs, or without the source of an id.</summary>
    NeedsBaseline,

    Passed,

    /// <summary>The run has failed in a way that --accept names.</summary>
    Accepted,

    Failed,

    /// <summary>The run cannot tell. Its finding names what would settle that.</summary>
    Undecided,
}
