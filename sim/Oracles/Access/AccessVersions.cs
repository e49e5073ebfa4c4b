using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records which committed credentials, ACLs and quotas each node has had, and since when. A request may be
/// decided by any version that its broker had between the sending and the response.
/// </summary>
internal sealed class AccessVersions
{
    private readonly SortedDictionary<int, List<AccessVersion>> _byNode = [];

    /// <summary>Call when a node has applied metadata records or loaded a snapshot.</summary>
    public void OnMetadata(World world, NodeId node, MetadataImage image)
    {
        _byNode.TryAdd(node.Value, []);
        var (versions, incarnation) = (_byNode[node.Value], world.Node(node).Incarnation);
        if (versions is not [.., var last] || last.Incarnation != incarnation
            || !ReferenceEquals(last.Security, image.Security) || !ReferenceEquals(last.Quotas, image.Quotas))
        {
            versions.Add(new AccessVersion(world.Now, incarnation, image.Security, image.Quotas));
        }
    }

    /// <summary>Returns the versions that the node has had from this time until now, oldest first.</summary>
    public List<AccessVersion> Since(NodeId node, Instant time)
    {
        var versions = _byNode.GetValueOrDefault(node.Value) ?? [];
        return versions[Math.Max(0, versions.FindLastIndex(version => version.From < time))..];
    }
}

/// <summary>The credentials, ACLs and quotas that one process of a node had from some time on.</summary>
internal sealed record AccessVersion(
    Instant From,
    int Incarnation,
    SecurityImage Security,
    ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> Quotas);
