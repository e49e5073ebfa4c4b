using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Backups;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Backup;

/// <summary>`testbed backup`: makes, lists and verifies the backups of a running cluster.</summary>
internal sealed class BackupCommand(Output output, BackupStoreFlags store)
{
    private readonly ClientFlags _client = new();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<bool> _full =
        new("--full") { Description = "Copies all records again, which also replaces damaged objects." };

    private readonly Option<long?> _throttle = new("--throttle")
    {
        Description = "The limit for reading from the cluster, in bytes a second. Default: none.",
        HelpName = "bytes",
        CustomParser = NumberFlag.Between(1, long.MaxValue),
    };

    private readonly Option<int?> _keep = new("--keep")
    {
        Description = "Afterwards deletes all backups but so many of the newest. Default: it deletes none.",
        HelpName = "count",
        CustomParser = NumberFlag.Between(1, int.MaxValue),
    };

    public static Command Build(Output output) => new(
        "backup", "Backs up a running cluster at one instant. `testbed format --from-backup` restores it.")
    {
        new BackupCommand(output, new("--to", "The store that gets the backup.")).Create(),
        new BackupCommand(output, new("--from", "The store with the backups.")).List(),
        new BackupCommand(output, new("--from", "The store with the backup.")).Verify(),
    };

    private static string Describe(BackupManifest it) =>
        $"{it.Partitions.DistinctBy(static one => one.TopicId).Count()} topics, {it.Partitions.Count} "
        + $"partitions, {SizeOf(it) / 1e6:0.0##} MB";

    private static long SizeOf(BackupManifest it) => it.Objects.Sum(static one => (long)one.SizeBytes);

    private Command Create()
    {
        var command = new Command(
            "create",
            "Makes a backup while clients go on working. It copies only what the store lacks, also after an "
                + "interruption.")
        {
            store.Url, store.Config, _throttle, _keep, _full, _json,
        };
        _client.AddTo(command);
        command.SetAction(Create);
        return command;
    }

    private Command List()
    {
        var command = new Command("list", "Lists the backups of a store.") { store.Url, store.Config, _json };
        command.SetAction(List);
        return command;
    }

    private Command Verify()
    {
        var command = new Command("verify", "Reads a whole backup. Exits with 1 if a part is damaged.")
        {
            store.Url, store.Config, store.Id, _json,
        };
        command.SetAction(Verify);
        return command;
    }

    private async Task Create(ParseResult parsed, CancellationToken cancel)
    {
        var access = store.Access(parsed);
        await using var session = new ClientSession(_client.Target(parsed));
        await session.FindBrokers(cancel);
        if (access.Url.Bucket is null)
        {
            CreateFolder(access.Url.Path);
        }
        var shard = await session.Run(static async client => client.Shard, cancel);
        using var objects = StoreSession.Open(shard, access);
        var backups = new BackupStore(shard, objects);
        var backup = await session.Maintain(
            async queries => new LiveBackup(queries, backups)
            {
                BytesPerSecond = parsed.GetValue(_throttle) ?? long.MaxValue,
                CopiesAll = parsed.GetValue(_full),
            },
            cancel);
        var running = session.Maintain(_ => backup.Run(), cancel);
        await new ProgressLine(output).ShowDuring(running, () => backup.Obstacle is { } words
            ? $"waiting: {words}"
            : $"{backup.CopiedBytes / 1e6:F0} of about {backup.TotalBytes / 1e6:F0} MB");
        var made = await running;
        var deleted = parsed.GetValue(_keep) is { } count
            ? await session.Maintain(_ => backups.KeepNewest(count), cancel)
            : [];
        if (parsed.GetValue(_json))
        {
            output.PrintJson(
                new { made.Id, SizeBytes = SizeOf(made), backup.CopiedBytes, Deleted = deleted });
        }
        else
        {
            output.WriteLine(
                $"made backup {made.Id}: {Describe(made)}; copied {backup.CopiedBytes / 1e6:0.0##} MB");
            deleted.ForEach(id => output.WriteLine($"deleted backup {id}"));
        }
        output.Flush();
    }

    /// <summary>The parent must exist, because a missing one may be a volume that is not mounted.</summary>
    private static void CreateFolder(string path)
    {
        if (!Directory.Exists(Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path)) ?? path))
        {
            throw new CommandException($"the parent of the folder {path} does not exist. Create or mount it");
        }
        try
        {
            PrivateFiles.CreateFolder(path);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            throw new CommandException($"the folder {path} cannot be created: {error.Message}");
        }
    }

    private async Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new StoreSession(store.Access(parsed));
        var all = await session.Run(static (shard, it) => new BackupStore(shard, it).All(), cancel);
        var found = all.Select(static it => it.Manifest).OfType<BackupManifest>().ToList();
        parsed.Warn(all is [] ? $"{parsed.GetValue(store.Url)}: {BackupStore.Empty}" : null);
        foreach (var (id, _) in all.Where(static it => it.Manifest is null))
        {
            parsed.Warn($"backup {id} is damaged, or of a later release");
        }
        if (parsed.GetValue(_json))
        {
            output.PrintJson(found.Select(static it =>
                new { it.Id, it.ClusterId, Partitions = it.Partitions.Count, SizeBytes = SizeOf(it) }));
        }
        else
        {
            found.ForEach(it => output.WriteLine($"{it.Id}  cluster {it.ClusterId}, {Describe(it)}"));
        }
        output.Flush();
        return found.Count == all.Count ? ExitCode.Ok : ExitCode.Failed;
    }

    private async Task<int> Verify(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new StoreSession(store.Access(parsed));
        var id = parsed.GetValue(store.Id);
        var manifest = await session.Run((shard, it) => new BackupStore(shard, it).Manifest(id), cancel);
        var (progress, damaged) = (new ProgressLine(output), new List<string>());
        var (readBytes, totalBytes) = (0L, SizeOf(manifest));
        foreach (var wanted in manifest.Objects)
        {
            if (await session.Run((shard, it) => new BackupStore(shard, it).TryRead(wanted), cancel) is null)
            {
                damaged.Add(wanted.Key);
            }
            readBytes += wanted.SizeBytes;
            progress.Show(() => $"{readBytes / 1e6:F0} of {totalBytes / 1e6:F0} MB");
        }
        progress.Clear();
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new { manifest.Id, Ok = damaged is [], Damaged = damaged });
        }
        else
        {
            damaged.ForEach(key => output.WriteLine($"{key} is missing or damaged"));
            output.WriteLine(damaged is []
                ? $"ok: backup {manifest.Id} is whole: {Describe(manifest)}"
                : $"damaged: backup {manifest.Id} cannot be restored. Make a new one with --full");
        }
        output.Flush();
        return damaged is [] ? ExitCode.Ok : ExitCode.Failed;
    }
}
