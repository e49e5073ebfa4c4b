using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Operations;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Backup;

/// <summary>`testbed backup`, with its commands that need only the store.</summary>
internal sealed class BackupCommand(Output output, BackupStoreFlags store)
{
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<string> _deleted = new("--backup")
    {
        Description = "The backup, as `testbed backup list` names it.",
        HelpName = "id",
        Required = true,
    };

    public static Command Build(Output output) => new(
        "backup",
        "Backs up a running cluster, and restores topics. `testbed format --from-backup` restores all.")
    {
        new BackupCreateCommand(output).Build(),
        new BackupCommand(output, new("--from", "The store with the backups.")).List(),
        new BackupCommand(output, new("--from", "The store with the backup.")).Verify(),
        new BackupRestoreCommand(output).Build(),
        new BackupCommand(output, new("--from", "The store with the backup.")).Delete(),
    };

    private Command List()
    {
        var command = new Command("list", "Lists the backups of a store.") { store.Url, store.Config, _json };
        command.SetAction(List);
        return command;
    }

    private Command Verify()
    {
        var command =
            new Command("verify", "Reads a whole backup. Exits with 1 if a part is damaged or lacking.")
        {
            store.Url, store.Config, store.Id, _json,
        };
        command.SetAction(Verify);
        return command;
    }

    private Command Delete()
    {
        var command = new Command("delete", "Deletes a backup, with the objects that only it has.")
        {
            store.Url, store.Config, _deleted, _json,
        };
        command.SetAction(Delete);
        return command;
    }

    private async Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new StoreSession(store.Access(parsed));
        var (found, unreadable) = await session.Run(
            static async (shard, it) => await (await BackupStore.Open(new(shard, it))).List(), cancel);
        var isEmpty = found is [] && unreadable is [];
        parsed.Warn(isEmpty ? $"{parsed.GetValue(store.Url)}: {BackupStore.Empty}" : null);
        unreadable.ForEach(key => parsed.Warn($"backup {BackupKeys.IdOf(key)} is damaged"));
        if (parsed.GetValue(_json))
        {
            output.PrintJson(found.Select(static it => new
            {
                it.Id,
                it.ClusterId,
                Partitions = it.PartitionCount,
                it.SizeBytes,
                it.State,
                it.Choice,
                it.Lacks,
            }));
        }
        else
        {
            found.ForEach(it =>
                output.WriteLine($"{it.Id}  cluster {it.ClusterId}, {it.Summary}, {it.State}"));
        }
        output.Flush();
        return unreadable is [] ? ExitCode.Ok : ExitCode.Failed;
    }

    private async Task<int> Verify(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new StoreSession(store.Access(parsed));
        var id = parsed.GetValue(store.Id);
        var check = new BackupCheck();
        var running = session.Run((shard, it) => check.Run(new(shard, it), id), cancel);
        await new ProgressLine(output).ShowDuring(
            running, () => $"{check.ReadBytes / 1e6:F0} of {check.TotalBytes / 1e6:F0} MB");
        var backup = await running;
        var isOk = check.Damaged is [] && backup.Lacks is [];
        check.Notices.ForEach(parsed.Warn);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new { backup.Id, Ok = isOk, check.Damaged, backup.Lacks });
        }
        else
        {
            check.Damaged.ForEach(key => output.WriteLine($"{key} is missing or damaged"));
            output.WriteLine(isOk
                ? $"ok: backup {backup.Id} is whole: {backup.Summary}"
                : $"{(check.Damaged is [] ? "incomplete" : "damaged")}: backup {backup.Id} {check.Advice}");
        }
        output.Flush();
        return isOk ? ExitCode.Ok : ExitCode.Failed;
    }

    private async Task Delete(ParseResult parsed, CancellationToken cancel)
    {
        await using var session = new StoreSession(store.Access(parsed));
        var id = parsed.GetRequiredValue(_deleted);
        var running = session.Run((shard, it) => Delete(new(shard, it), id), cancel);
        await new ProgressLine(output).ShowDuring(running, static () => "waiting for the store");
        (await running).ForEach(parsed.Warn);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new { Deleted = (string[])[id] });
        }
        else
        {
            output.WriteLine($"deleted backup {id}");
        }
        output.Flush();
    }

    /// <summary>Returns the store's notices. A wrong id is refused before anything is written.</summary>
    private static async EngineTask<List<string>> Delete(BackupObjects objects, string id)
    {
        var key = (await BackupStore.Open(objects)).KeyOf(id);
        var lease = await BackupLease.Take(objects, BackupLease.UsualMs, static () => { });
        try
        {
            var writer = new BackupWriter(await BackupStore.Open(objects), lease);
            await writer.Remove([key]);
            await writer.Sweep(takesFormer: BackupKeys.IsFormerManifest(key), known: []);
            return [.. objects.Notices];
        }
        finally
        {
            await lease.End();
        }
    }
}
