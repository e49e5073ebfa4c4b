using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;

namespace Testbed.Node.Boot;

/// <summary>
/// Bootstraps a single-voter quorum if controller.quorum.bootstrap.servers names only this controller, as
/// Kafka's default server.properties does. Otherwise the node would wait forever to learn the voters.
/// </summary>
internal sealed class OwnQuorum(IShard shard, NodeSettings settings)
{
    private bool _isWithoutVoters;

    /// <summary>
    /// Returns null if the node has a quorum or may bootstrap one; otherwise an error message. Must be called
    /// before meta.properties is written.
    /// </summary>
    /// <remarks>
    /// With a configured cluster id or a formatted directory, the cluster may already be running. A node with
    /// a replaced disk must not create a second quorum with that cluster id, so the operator must format it
    /// explicitly.
    /// </remarks>
    public async EngineTask<string?> Check(IReadOnlyList<BootDisk> disks, IDisk metadata)
    {
        _isWithoutVoters = settings.IsOwnBootstrap && await IsEmpty(metadata);
        var isKnown = settings.ClusterId is not null
            || disks.Any(static one => one.Meta is { IsFormatted: true });
        return _isWithoutVoters && isKnown
            ? $"log.dirs: {metadata.Name} has no metadata log, and controller.quorum.bootstrap.servers "
                + "names only this node. For a new cluster, run `testbed format --standalone` on an empty "
                + "directory; to join one, name its controllers"
            : null;
    }

    /// <summary>
    /// Makes this node the initial voter if it has no quorum. Returns an error message or null.
    /// </summary>
    /// <param name="metadata">The metadata log directory that was passed to <see cref="Check"/>.</param>
    /// <param name="directory">The id of that directory.</param>
    public async EngineTask<string?> Bootstrap(IDisk metadata, Uuid directory)
    {
        if (!_isWithoutVoters)
        {
            return null;
        }
        var voters = VoterSet.Of([QuorumRoles.OwnVoter(settings, directory)]);
        var status = await BootstrapSnapshot.Write(shard, metadata, voters);
        return status == IoStatus.Ok
            ? null
            : $"log.dirs: {metadata.Name} cannot be written ({status}); free space or check its permissions";
    }

    /// <summary>True if the metadata log has neither segments nor snapshots.</summary>
    private static async EngineTask<bool> IsEmpty(IDisk disk)
    {
        var listing = await disk.List(MetadataQuorum.Directory);
        return listing.Status == IoStatus.NotFound
            || (listing.Status == IoStatus.Ok && !listing.Names.Any(static name =>
                name.EndsWith(".log", StringComparison.Ordinal)
                || name.EndsWith(".checkpoint", StringComparison.Ordinal)));
    }
}
