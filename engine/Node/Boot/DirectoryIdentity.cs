using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;

namespace Testbed.Node.Boot;

/// <summary>
/// Determines the cluster id and checks the ids in meta.properties. Log directories that contradict each
/// other or the settings are rejected before anything is written.
/// </summary>
internal static class DirectoryIdentity
{
    /// <summary>
    /// Returns null if all ids are consistent; otherwise an error message that names the setting and the fix.
    /// An entry of <paramref name="found"/> is null for a new directory without meta.properties.
    /// </summary>
    public static string? Problem(
        NodeSettings settings, IReadOnlyList<string> directories, IReadOnlyList<MetaProperties?> found)
    {
        for (var i = 0; i < found.Count; i++)
        {
            if (found[i] is not { } meta)
            {
                continue;
            }
            var setting = settings.SettingOf(directories[i]);
            if (settings.ClusterId is { } wanted && meta.ClusterId != wanted)
            {
                return $"{setting}: {directories[i]} belongs to cluster {meta.ClusterId}, "
                    + $"but cluster.id is {wanted}; "
                    + "set cluster.id to the directory's or use another directory. If it is a clone, run "
                    + "`testbed relocate --as copy`";
            }
            if (meta.NodeId != settings.NodeId)
            {
                var name = settings.Values.IsGiven(Setting.Node.BrokerId) ? "broker.id" : "node.id";
                return $"{setting}: {directories[i]} belongs to node {meta.NodeId}, "
                    + $"but {name} is {settings.NodeId}; "
                    + $"set {name} to the directory's or use another directory";
            }
        }
        return Contradiction(directories, found);
    }

    /// <summary>
    /// Returns the cluster id from meta.properties, else from cluster.id or the host, else derived from
    /// controller.quorum.voters. Returns null if all are absent; the caller then generates an id.
    /// </summary>
    public static string? ClusterId(NodeSettings settings, IReadOnlyList<MetaProperties?> found) =>
        found.FirstOrDefault(static meta => meta is not null)?.ClusterId
            ?? settings.ClusterId
            ?? settings.NewClusterId
            ?? (settings.Voters.Count > 0 ? IdOf(settings.Voters) : null);

    /// <summary>
    /// True if the node would not find its cluster's id after the loss of its disks. The only controller is
    /// left out, because it needs a backup in any case.
    /// </summary>
    internal static bool NeedsIdToReturn(NodeSettings settings, string clusterId, VoterSet voters)
    {
        var isOnlyController = voters.Count == 1 && voters.Find(settings.NodeId) is not null;
        return !isOnlyController && !settings.HasIdFromHost && ClusterId(settings, []) != clusterId;
    }

    /// <summary>
    /// Hashes controller.quorum.voters into a cluster id, so that unformatted nodes with the same voters form
    /// one cluster.
    /// </summary>
    internal static string IdOf(IReadOnlyList<QuorumVoter> voters)
    {
        var text = string.Join(',', voters.Select(static voter => $"{voter.Node}@{voter.Address}")
            .Order(StringComparer.Ordinal));
        return new Uuid(StableHash.Of(text) >> 8, StableHash.Of($"cluster {text}")).ToString();
    }

    private static string? Contradiction(
        IReadOnlyList<string> directories, IReadOnlyList<MetaProperties?> found)
    {
        for (var i = 0; i < found.Count; i++)
        {
            for (var j = i + 1; j < found.Count; j++)
            {
                if (found[i] is not { } one || found[j] is not { } other)
                {
                    continue;
                }
                if (one.ClusterId != other.ClusterId)
                {
                    return $"log.dirs: {directories[i]} belongs to cluster {one.ClusterId} "
                        + $"and {directories[j]} to cluster {other.ClusterId}; "
                        + "name only directories of one cluster";
                }
                if (one.DirectoryId == other.DirectoryId)
                {
                    return $"log.dirs: {directories[i]} and {directories[j]} have the same directory.id; "
                        + "one is a copy of the other, name only one of them";
                }
            }
        }
        return null;
    }
}

/// <summary>Only the node's directories have the cluster id, so it could not rejoin without them.</summary>
internal readonly record struct ClusterIdUnset(string ClusterId) : ITraceEvent
{
    public string Name => "cluster-id-unset";

    public void Describe(ITraceFields fields) => fields.Add("cluster", ClusterId);
}
