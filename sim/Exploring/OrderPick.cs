namespace Testbed.Sim.Exploring;

/// <summary>A recorded choice of an event other than the earliest.</summary>
/// <param name="At">The number of the choice, from 0. Only choices with several candidates count.</param>
/// <param name="Take">The index of the chosen event; 1 is the second earliest.</param>
public readonly record struct OrderPick(long At, int Take);
