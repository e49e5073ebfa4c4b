namespace Testbed.Sim.Runs;

/// <summary>A mark (coverage counter of a rare branch) that a sweep must hit.</summary>
/// <param name="Name">The name of the mark.</param>
/// <param name="SeedsMax">The number of seeds within which the mark is almost certainly hit.</param>
public sealed record RequiredMark(string Name, int SeedsMax);
