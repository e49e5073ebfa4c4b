using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Net;
using Testbed.Node.Boot;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Backup;

/// <summary>The part of `testbed format` that fills a new node from a backup.</summary>
internal sealed class NodeRestore(
    RestoredCluster cluster, StoreAccess access, SortedDictionary<int, string?> racks)
{
    public RestoredCluster Cluster => cluster;

    /// <param name="store">The flags that name the backup.</param>
    /// <param name="choice">The parts of the backup to restore.</param>
    /// <param name="brokers">The brokers of the new cluster, as in 1,2,3 or 1:east,2:west.</param>
    /// <param name="parsed">The command line.</param>
    /// <param name="cancel">Interrupts the reading.</param>
    public static async Task<NodeRestore> Read(
        BackupStoreFlags store,
        RestoreChoice choice,
        string brokers,
        ParseResult parsed,
        CancellationToken cancel)
    {
        var (racks, access, id) = (RacksOf(brokers), store.Access(parsed), parsed.GetValue(store.Id));
        await using var session = new StoreSession(access);
        var cluster = await session.Run(
            async (shard, objects) =>
            {
                var backups = await BackupStore.Open(new(shard, objects));
                var manifest = await backups.ManifestToRestore(id);
                return new RestoredCluster(manifest, await backups.Metadata(manifest), racks, choice);
            },
            cancel);
        return new(cluster, access, racks);
    }

    public static bool IsUnfinished(NodeSettings settings) => DirectoryPreflight.DirectoriesOf(settings)
        .Any(static it => File.Exists(Path.Combine(it, NodeFormat.RestoringName)));

    public string? ForeignDirectory(NodeSettings settings) => DirectoryPreflight.DirectoriesOf(settings)
        .FirstOrDefault(it => DirectoryOwner.ClusterOf(it) is { } id && id != cluster.Id);

    /// <summary>Formats the directories, and writes the replicas. Returns an error message or null.</summary>
    public async Task<string?> Run(NodeSettings settings, NodeFormatOptions options, Output output)
    {
        var (node, preflight) = (settings.NodeId.Value, new DirectoryPreflight(settings));
        if (settings.IsBroker != racks.ContainsKey(node))
        {
            return settings.IsBroker
                ? $"--brokers lacks this broker, {node}. Give all nodes the same list of all brokers"
                : $"--brokers has node {node}, which is no broker. Give all nodes the same list";
        }
        if (preflight.Run() is { } unfit)
        {
            return unfit;
        }
        var replicas = new ReplicaRestore(cluster, node);
        var running = OfflineShard.Run(settings.NodeId, preflight.Usable, "restoring", Work);
        await new ProgressLine(output).ShowDuring(
            running, () => $"{replicas.WrittenBytes / 1e6:F0} of {replicas.TotalBytes / 1e6:F0} MB");
        if (await running is { } problem)
        {
            return problem;
        }
        output.WriteLine($"restored backup {cluster.Manifest.Id} as cluster {cluster.Id}: "
            + $"{replicas.ReplicaCount} replicas, {replicas.TotalBytes / 1e6:F1} MB");
        foreach (var same in cluster.Settings.GroupBy(static it => $"{it.Name}={it.Value}"))
        {
            output.WriteLine($"kept {same.Key} of the former brokers as a setting of {same.Count()} topics");
        }
        var changes = settings.IsBroker ? cluster.ChangesBy(settings.Values) : [];
        foreach (var ((name, former, present), count) in changes.CountBy(static it => it))
        {
            output.Error.WriteLine($"warning: this broker's settings change {name} of {count} topics from "
                + $"{former} to {present}. Remove that from its file unless you want it");
        }
        return null;

        async EngineTask<string?> Work(IShard shard)
        {
            using var objects = StoreSession.Open(shard, access);
            var disks = shard.Disks.Where(it => it.Name != settings.SeparateMetadataDirectory).ToList();
            try
            {
                await replicas.Begin(disks);
                if (await NodeFormat.Run(shard, settings, options) is { } refusal)
                {
                    return refusal;
                }
                await replicas.Run(new(shard, objects), disks);
                return null;
            }
            catch (MaintenanceException error)
            {
                return error.Message;
            }
        }
    }

    private static SortedDictionary<int, string?> RacksOf(string brokers)
    {
        var racks = new SortedDictionary<int, string?>();
        foreach (var broker in brokers.Split(','))
        {
            var parts = broker.Split(':', 2, StringSplitOptions.TrimEntries);
            if (!int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                || !racks.TryAdd(id, parts.ElementAtOrDefault(1))
                || racks.Values.DistinctBy(string.IsNullOrEmpty).Count() > 1)
            {
                throw new CommandException(
                    $"--brokers '{brokers}': name each broker once, as in 1,2,3, or all with their racks, "
                        + "as in 1:east,2:west",
                    ExitCode.Usage);
            }
        }
        return racks;
    }
}
