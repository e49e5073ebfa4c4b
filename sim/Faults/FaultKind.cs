using System;

namespace Testbed.Sim.Faults;

/// <summary>Describes a kind of fault: its name in plans and how to generate a random instance.</summary>
/// <param name="Name">The name in kebab-case.</param>
/// <param name="Type">The record type that holds the parameters.</param>
/// <param name="Weight">The relative frequency in search modes with fixed weights; 0 for never.</param>
/// <param name="Draw">Creates a fault with random parameters.</param>
public sealed record FaultKind(string Name, Type Type, int Weight, Func<FaultDraw, Fault> Draw)
{
    /// <summary>
    /// True if the fault can destroy a replica's synced data. Such faults are generated only for plans that
    /// check safety alone.
    /// </summary>
    public bool IsDamage { get; init; }

    /// <summary>The name of the coverage counter for faults of this kind.</summary>
    public string Mark => $"fault.{Name}";
}
