using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees of the schema registry.</summary>
internal static class RegistryPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "schema-id",
            "Each state that a broker reads equals the full history, also after compaction. No id is reused.",
            "RegistryOracle, RegistryText"),
        PromiseRow.Oracle(
            "schema-kept",
            "Each response fits a state that was committed during its request, or reports an outage.",
            "RegistryOracle, RegistryContract"),
        PromiseRow.Oracle(
            "schema-order",
            "Each batch of the topic is the effect of one request on the state before it, also after a race.",
            "RegistryHistory"),
    ];
}
