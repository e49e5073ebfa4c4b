namespace Testbed.Models.Groups;

/// <summary>A consumer's own view of its membership. It may not know yet that it was removed.</summary>
/// <param name="Epoch">The last member epoch that the consumer received, or 0 for none.</param>
/// <param name="Holds">The partitions that the consumer reads.</param>
public readonly record struct ConsumerClient(int Epoch, NumberSet Holds);
