namespace Testbed.Runner.Sim.Workers;

/// <summary>Describes where two processes that ran the same plan diverged.</summary>
/// <param name="Range">The range that contains the first differing event.</param>
/// <param name="Event">The number of that event; null if each attempt diverged in another range.</param>
/// <param name="One">The first process's trace line for the event.</param>
/// <param name="Other">The second process's trace line for the event.</param>
public sealed record PlanDifference(EventRange Range, long? Event, string One, string Other);
