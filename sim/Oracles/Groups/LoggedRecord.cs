using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>A copy of a __consumer_offsets record, which stays valid after its node has crashed.</summary>
/// <param name="Group">The group id.</param>
/// <param name="Name">The serialized key, in hexadecimal.</param>
/// <param name="Key">The parsed key, which determines the record type.</param>
/// <param name="Value">The parsed value, or null for a tombstone.</param>
/// <param name="Bytes">The serialized value, in hexadecimal.</param>
internal sealed record LoggedRecord(
    string Group, string Name, ICoordinatorKey Key, ICoordinatorValue? Value, string Bytes);
