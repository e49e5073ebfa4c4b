namespace Testbed.Runner.Sim.Sweeping;

/// <summary>
/// The totals of one mark (coverage counter): how many seeds reached it, how often, and the lowest such seed.
/// </summary>
internal sealed record MarkCount(string Name, long Seeds, long Times, ulong FirstSeed);
