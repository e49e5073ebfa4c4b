namespace Testbed.Models.Groups;

/// <summary>A consumer's own view of its membership. It may not know yet that it was removed.</summary>
/// <param name="Generation">The generation that the consumer believes it is in, or 0 for none.</param>
/// <param name="Holds">The partitions that the consumer reads.</param>
public readonly record struct ClassicClient(int Generation, NumberSet Holds);
