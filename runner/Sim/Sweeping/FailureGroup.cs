namespace Testbed.Runner.Sim.Sweeping;

/// <summary>
/// The number of seeds that broke one promise, with the lowest seed and its violation text.
/// </summary>
internal sealed record FailureGroup(string Promise, long Seeds, ulong FirstSeed, string Violation);
