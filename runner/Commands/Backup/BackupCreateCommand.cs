using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Backup;

/// <summary>`testbed backup create`: backs up a running cluster, and deletes the expired backups.</summary>
internal sealed class BackupCreateCommand(Output output)
{
    private readonly BackupStoreFlags _store = new("--to", "The store that gets the backup.");
    private readonly TopicChoiceFlags _topics = new();
    private readonly ClientFlags _client = new();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<bool> _full =
        new("--full") { Description = "Copies all records again, and shares no object with other backups." };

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

    private readonly Option<int?> _keepDays = new("--keep-days")
    {
        Description = "Afterwards deletes the backups that are not needed to go back so many days.",
        HelpName = "days",
        CustomParser = NumberFlag.Between(1, int.MaxValue),
    };

    public Command Build()
    {
        var command = new Command(
            "create",
            "Makes a backup while clients go on working. It copies only what the store lacks, also after an "
                + "interruption. Exits with 1 if the backup lacks a partition.")
        {
            _store.Url, _store.Config, _topics.Named, _topics.Excluded, _throttle, _keep, _keepDays, _full,
            _json,
        };
        _client.AddTo(command);
        command.SetAction(Run);
        return command;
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

    private static void WarnOfOthers(ParseResult parsed, BackupReport report)
    {
        if (report.DamagedCount > 0)
        {
            parsed.Warn($"objects of earlier backups are damaged ({report.DamagedCount}), but this backup "
                + "does not use them. Check the store's disks, and see testbed backup list");
        }
        report.Unreadable.ForEach(id => parsed.Warn(
            $"backup {id} is damaged. Its records stay until you remove it with testbed backup delete"));
        if (report.OfOtherClusters is [var newest, ..] others)
        {
            parsed.Warn(
                $"this cluster was founded or restored anew after backup {newest.Id}. "
                    + "If it has lost its volumes, restore that backup. The earlier backups "
                    + $"({others.Count}) stay until you run testbed backup delete");
        }
    }

    private BackupOptions OptionsOf(ParseResult parsed) => new()
    {
        Choice = _topics.Read(parsed),
        BytesPerSecond = parsed.GetValue(_throttle) ?? long.MaxValue,
        CopiesAll = parsed.GetValue(_full),
        Retention = (parsed.GetValue(_keep), parsed.GetValue(_keepDays)) switch
        {
            (var count, { } days) => new(count ?? 1, days * TimeSpan.MillisecondsPerDay),
            ({ } count, null) => new(count),
            _ => null,
        },
    };

    private async Task<int> Run(ParseResult parsed, CancellationToken cancel)
    {
        var (access, options) = (_store.Access(parsed), OptionsOf(parsed));
        await using var session = new ClientSession(_client.Target(parsed));
        await session.FindBrokers(cancel);
        if (access.Url.Bucket is null)
        {
            CreateFolder(access.Url.Path);
        }
        var shard = await session.Run(static async client => client.Shard, cancel);
        using var store = StoreSession.Open(shard, access);
        var objects = await session.Run(async _ => new BackupObjects(shard, store), cancel);
        var backup =
            await session.Maintain(async queries => new LiveBackup(queries, objects, options), cancel);
        var (running, progress) = (session.Maintain(_ => backup.Run(), cancel), backup.Progress);
        await new ProgressLine(output).ShowDuring(running, () => progress.Obstacle is { } words
            ? $"waiting: {words}"
            : $"{progress.DoneBytes / 1e6:F0} of about {progress.TotalBytes / 1e6:F0} MB");
        var report = await running;
        Print(parsed, report, progress.CopiedBytes);
        foreach (var topic in report.UnknownExcluded)
        {
            parsed.Warn($"{_topics.Excluded.Name}: the cluster has no topic {topic}");
        }
        if (report.NoteProblem is { } problem)
        {
            parsed.Warn($"the backup is made, but testbed health and the metrics do not know it: {problem}");
        }
        objects.Notices.ToList().ForEach(parsed.Warn);
        WarnOfOthers(parsed, report);
        return ReportFailures(parsed, report, options);
    }

    private void Print(ParseResult parsed, BackupReport report, long copiedBytes)
    {
        var made = report.Backup;
        if (parsed.GetValue(_json))
        {
            output.PrintJson(
                new { made.Id, made.SizeBytes, CopiedBytes = copiedBytes, report.Deleted, made.Lacks });
        }
        else
        {
            output.WriteLine($"made {(made.Lacks is [] ? "" : "incomplete ")}backup {made.Id}: "
                + $"{made.Summary}; copied {copiedBytes / 1e6:0.0##} MB");
            report.Deleted.ForEach(id => output.WriteLine($"deleted backup {id}"));
        }
        output.Flush();
    }

    /// <summary>A job without a retention may have a role that is not allowed to delete.</summary>
    private int ReportFailures(ParseResult parsed, BackupReport report, BackupOptions options)
    {
        var errors =
            report.Manifest.Lacks.Select(static it => $"the backup lacks {it.Name}: {it.Reason}").ToList();
        if (report.PruningProblem is { } problem)
        {
            var words = $"the backup is made, but older objects remain: {problem.Message}";
            if (options.Retention is null || problem.Cause == StopCause.Busy)
            {
                parsed.Warn(words);
            }
            else
            {
                errors.Add(words);
            }
        }
        errors.ForEach(it => output.Error.WriteLine($"error: {it}"));
        return errors is [] ? ExitCode.Ok : ExitCode.Failed;
    }
}
