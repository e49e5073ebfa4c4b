using System;
using System.Text.Json;
using Testbed.Testing.Simulation.Json;

namespace Testbed.Testing.Simulation;

/// <summary>Lets a simulated test write JSON as its services expect it.</summary>
public static class ClusterJson
{
    /// <summary>
    /// Makes later calls of Produce write JSON with these options, such as JsonSerializerOptions.Web for
    /// camelCase. ReadAll and ReadRecords use their converters. Records with a schema do not change.
    /// </summary>
    /// <param name="cluster">The cluster of the test.</param>
    /// <param name="options">The options for keys and values.</param>
    /// <param name="topic">The topic; null for each topic without options of its own.</param>
    public static void UseJson(
        this SimulatedCluster cluster, JsonSerializerOptions options, string? topic = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        ChosenJson.Of(cluster.Scenario.Parts).Choose(options, topic);
    }
}
