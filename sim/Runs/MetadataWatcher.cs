using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Runs;

/// <summary>
/// Passes a node's metadata image to the oracles whenever the node has applied new records.
/// </summary>
internal sealed class MetadataWatcher(ClusterMetadata metadata, NodeId node, OracleSet oracles)
    : IMetadataWatcher
{
    private Offset _seenEnd;

    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (metadata.Image.AppliedEnd > _seenEnd)
        {
            _seenEnd = metadata.Image.AppliedEnd;
            oracles.OnMetadata(node, metadata.Image);
        }
    }
}
