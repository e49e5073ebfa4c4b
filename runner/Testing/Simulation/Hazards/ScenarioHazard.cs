using System;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>The hazard of one run. Its text is like "tombstone,orders".</summary>
/// <param name="Kind">The hazard.</param>
/// <param name="Topic">The topic that it hits; empty for none.</param>
internal sealed record ScenarioHazard(HazardKind Kind, string Topic)
{
    /// <summary>The first field of the hazard's part in a replay line.</summary>
    public const string Named = "hazard";

    /// <summary>True for a control run, which has the same pauses and restarts but not the hazard.</summary>
    public bool IsControl { get; init; }

    public Hazard Entry => HazardCatalogue.Of(Kind);

    /// <exception cref="FormatException">The text names no hazard that the simulator tries.</exception>
    public static ScenarioHazard Parse(string text) => text.Split(',') switch
    {
        [var name, var topic, .. var rest] when rest is [] or ["control"]
            && HazardCatalogue.Find(name) is { Kind: { } kind, InSimulator.HasOwnRuns: true } =>
            new(kind, topic) { IsControl = rest is not [] },
        _ => throw new FormatException($"'{text}' is not a hazard with its topic."),
    };

    public override string ToString() => $"{Entry.Name},{Topic}{(IsControl ? ",control" : "")}";
}
