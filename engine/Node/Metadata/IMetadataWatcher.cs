using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>
/// Called by <see cref="ClusterMetadata"/> after it has applied committed records, and when the controller
/// changes or metadata updates fail.
/// </summary>
public interface IMetadataWatcher
{
    /// <param name="topics">The distinct ids of the created, deleted or changed topics.</param>
    void OnChanged(IReadOnlyCollection<Uuid> topics);
}
