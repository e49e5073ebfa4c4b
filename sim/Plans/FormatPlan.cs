using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Controller;

namespace Testbed.Sim.Plans;

/// <summary>The options with which `testbed format` has prepared the disks of all nodes.</summary>
public sealed record FormatPlan
{
    /// <summary>
    /// The first voters of a dynamic quorum (KIP-853), whose other controllers start as observers. Empty for
    /// a static quorum.
    /// </summary>
    public IReadOnlyList<int> Voters { get; init; } = [];

    /// <summary>
    /// The first metadata.version, with which the cluster starts without ELR; null for the usual levels.
    /// </summary>
    public short? MetadataVersion { get; init; }

    internal IEnumerable<string> Problems(Plan plan)
    {
        if (Voters.Count > 0 && (plan.Nodes.Count == 1
            || Voters.Intersect(plan.Controllers.Select(static id => id.Value)).Count() < Voters.Count))
        {
            yield return "format: voters must be distinct controllers of a cluster with several nodes.";
        }
        var (lowest, highest) = (LowestVersion(plan), MetadataVersions.Highest);
        if (MetadataVersion < lowest || MetadataVersion > highest)
        {
            yield return $"format: metadataVersion must be {lowest}..{highest}.";
        }
    }

    internal static short LowestVersion(Plan plan) => plan.Security is null
        ? Features.Supported.Single(static it => it.Name == Features.MetadataVersion).Lowest
        : MetadataVersions.WithTokens;
}
