using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in the schema registry.</summary>
internal static class PlantedRegistryBugs
{
    private const string Rest = "engine/Node/Registry/Rest/";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // The leader overlooks a write that is not committed yet, so two racing writers both win.
        new("schema-race-won-twice", ["schema-order"], [
            new(
                "engine/Node/Replication/ConditionalAppend.cs",
                "partition.Log.EndOffset.Value == expectedEnd",
                "partition.HighWatermark.Value == expectedEnd"),
        ]) { Replicas = 3 },

        // Compaction removes the last record with the highest id, and a broker gives that id out again.
        new("deleted-schema-id-reused", ["schema-id"], [
            new(
                "engine/Node/Registry/Rest/DeletionRules.cs",
                "call.Records.AddRange(RegistryRecord.MarkHighestId(_state, versions[0].Context));",
                ""),
        ]) { Replicas = 3 },

        // A broker acknowledges a schema that only the leader has.
        new("schema-acknowledged-early", ["schema-kept"], [
            new("engine/Node/Registry/Topic/RemoteRegistryLeader.cs", "Acks = -1,", "Acks = 1,"),
        ]) { Replicas = 3 },

        // A list of referrers also shows the soft-deleted ones.
        new("deleted-referrer-listed", ["schema-kept"], [
            new(Rest + "RegistryQueries.cs", "Listed(_state.Referrers[", "(_state.Referrers["),
        ]),

        // A list shows subjects that the user may not describe.
        new("hidden-subject-listed", ["schema-kept"], [
            new(Rest + "RegistryQueries.cs", "&& call.Access.MaySee(it));", ");"),
        ]) { NeedsSecurity = true },

        // A transitive level compares a new schema only with the latest version.
        new("transitive-level-checks-one", ["schema-kept", "schema-order"], [
            new(Rest + "SchemaChecks.cs", "int.MaxValue", "1"),
        ]),

        // A record that another registry has spelled outlives its tombstone, and returns after compaction.
        new("tombstone-in-one-spelling", ["schema-id"], [
            new(Rest + "RegistryCore.cs", "it.InAllSpellings(state)", "new[] { it }"),
        ]),

        // A broker serves a schema that it knows without asking whether another broker has deleted it.
        new("known-schema-served-stale", ["schema-kept"], [
            new("engine/Node/Registry/RegistryService.cs", "_reader.IsFailing ? 0 :", "true ? 0 :"),
        ]) { Replicas = 3 },

        // A broker decides a deletion again although its first attempt may have been stored.
        new("schema-deletion-repeated", ["schema-kept", "schema-order"], [
            new("engine/Node/Registry/Topic/RegistryTopicWriter.cs", "Stored = true", "Stored = false"),
        ]) { Replicas = 3 },
    ];
}
