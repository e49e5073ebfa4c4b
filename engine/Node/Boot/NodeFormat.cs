using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Boot;

/// <summary>
/// Formats log directories before a node's first start. Startup also initializes empty directories, but the
/// initial voters of a dynamic quorum are set here.
/// </summary>
internal static class NodeFormat
{
    /// <summary>
    /// Marks a directory whose replicas a backup has not filled yet. It has the new cluster id.
    /// </summary>
    public const string RestoringName = "restoring";

    /// <returns>Null on success; otherwise an error message that names the fix.</returns>
    public static async EngineTask<string?> Run(
        IShard shard, NodeSettings settings, NodeFormatOptions options)
    {
        var disks = shard.Disks.Select(static disk => new BootDisk(disk)).ToList();
        var founder = options.InitialVoters.FirstOrDefault(voter => voter.Key.Node == settings.NodeId);
        var directories = new DirectoryBoot(shard, settings, disks)
        {
            IsFormatting = !options.MayHaveLostRecords,
            MetadataId = founder?.Key.Directory,
        };
        var metadata = new MetadataDirectory(settings, disks);
        if ((await directories.Read() ?? Problem(settings, options, disks) ?? await metadata.Find())
            is { } problem)
        {
            return problem;
        }

        // An interrupted restore may have written meta.properties, but not the first records.
        var isNew = disks.First(one => ReferenceEquals(one.Disk, metadata.Disk)).Meta is null
            || disks.Exists(static one => one.Names.Contains(RestoringName));
        if (await directories.Claim(metadata.Disk) is { } refusal)
        {
            return refusal;
        }
        var own = directories.Directories.First(one => ReferenceEquals(one.Disk, metadata.Disk)).Id;
        IReadOnlyList<Voter> voters =
            options.IsStandalone ? [QuorumRoles.OwnVoter(settings, own)] : options.InitialVoters;
        var status = isNew && options.FirstRecords.Count > 0
            ? await BootstrapSnapshot.WriteRecords(
                shard, metadata.Disk, WithLevels(options.FirstRecords), MetadataVersions.Of)
            : IoStatus.Ok;
        if (isNew && voters.Count > 0 && status == IoStatus.Ok)
        {
            status = await BootstrapSnapshot.Write(shard, metadata.Disk, VoterSet.Of(voters));
        }
        return status == IoStatus.Ok
            ? null
            : $"{metadata.Disk.Name} cannot be written ({status}); free space or check its permissions";
    }

    /// <summary>Kafka does not start if bootstrap.checkpoint lacks metadata.version.</summary>
    private static IReadOnlyList<IMetadataRecord> WithLevels(IReadOnlyList<IMetadataRecord> records)
    {
        var levels = Features.OfNewCluster.Select(
            static it => new FeatureLevelRecord { Name = it.Name, FeatureLevel = it.Level });
        return records.OfType<FeatureLevelRecord>().Any() ? records : [.. levels, .. records];
    }

    private static string? Problem(
        NodeSettings settings, NodeFormatOptions options, IReadOnlyList<BootDisk> disks)
    {
        var known = disks.FirstOrDefault(static disk => disk.Meta is not null);
        if (known is not null && !options.IgnoresFormatted)
        {
            return $"{known.Disk.Name} is formatted for cluster {known.Meta!.ClusterId}; "
                + "to format only the unformatted directories, add --ignore-formatted";
        }
        var isFounding = options.IsStandalone || options.InitialVoters.Count > 0;
        if (isFounding && (settings.Voters.Count > 0 || settings.ControllerListeners.Count == 0))
        {
            return "a quorum that can change its voters needs controller.listener.names with its listener, "
                + "and controller.quorum.bootstrap.servers in place of controller.quorum.voters";
        }
        return null;
    }
}

/// <summary>The options of `testbed format` that are not node settings.</summary>
internal sealed record NodeFormatOptions
{
    /// <summary>Skips formatted directories instead of failing (--ignore-formatted).</summary>
    public bool IgnoresFormatted { get; init; }

    /// <summary>
    /// The initial voters of a dynamic quorum (KIP-853), with their metadata directory ids. Empty for a
    /// static quorum or a node that joins an existing quorum.
    /// </summary>
    public IReadOnlyList<Voter> InitialVoters { get; init; } = [];

    /// <summary>
    /// The records with which a new cluster starts, such as SCRAM credentials (--add-scram).
    /// </summary>
    public IReadOnlyList<IMetadataRecord> FirstRecords { get; init; } = [];

    /// <summary>Makes this controller the only initial voter (--standalone).</summary>
    public bool IsStandalone { get; init; }

    /// <summary>Lets a static voter catch up before it votes freely, as on an unformatted disk.</summary>
    internal bool MayHaveLostRecords { get; init; }
}
