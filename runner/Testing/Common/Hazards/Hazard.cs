namespace Testbed.Testing.Common;

/// <summary>Something that a server does not promise, and that a service can notice.</summary>
/// <param name="Name">The name in flags, settings, summaries and replay lines.</param>
/// <param name="Subject">The heading under which the manual lists it.</param>
internal sealed record Hazard(string Name, string Subject)
{
    /// <summary>Creates a hazard that both tools try in runs of its own.</summary>
    public Hazard(HazardKind kind, string subject)
        : this(CallWords.Name(kind), subject)
    {
        Kind = kind;
    }

    /// <summary>Null if the hazard has no runs of its own, because faults cause it.</summary>
    public HazardKind? Kind { get; }

    /// <summary>The possible event, in whole sentences.</summary>
    public required string Effect { get; init; }

    /// <summary>When production shows it, in whole sentences.</summary>
    public required string Condition { get; init; }

    /// <summary>The usual defence of a service, in whole sentences.</summary>
    public required string Cure { get; init; }

    /// <summary>Whether each cluster meets the condition, so that `testbed test` fails on harm.</summary>
    public bool IsInEachCluster { get; init; }

    /// <summary>How `testbed test` covers it.</summary>
    public HazardCoverage InProcesses { get; init; } = HazardCoverage.OwnRuns;

    /// <summary>How a simulated test covers it.</summary>
    public HazardCoverage InSimulator { get; init; } = HazardCoverage.OwnRuns;
}
