using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Restores;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Stores;
using Testbed.Operations.Topics;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Testbed.Runner.Commands.Topics;

namespace Testbed.Runner.Commands.Restore;

/// <summary>
/// `testbed restore`: copies a topic's uploaded records from an object store into a new topic, at their
/// offsets. It only reads the store.
/// </summary>
internal sealed class RestoreCommand(Output output, RestoreFlags flags, ParseResult parsed)
{
    private const int PartitionsAtOnce = 8;

    private readonly RestorePrinter _printer = new(output, parsed.GetValue(flags.Json));

    public static Command Build(Output output)
    {
        var flags = new RestoreFlags();
        var command = new Command(
            "restore", "Restores a topic from the object store of tiered storage, with the same offsets.");
        flags.AddTo(command);
        command.SetAction((parsed, cancel) => new RestoreCommand(output, flags, parsed).Run(cancel));
        return command;
    }

    private async Task<int> Run(CancellationToken cancel)
    {
        var warnings = new List<string>();
        var settings = ClusterTarget.ReadSettings(flags.StoreConfig.Name, parsed.GetValue(flags.StoreConfig));
        var access = StoreSession.Read(parsed.GetValue(flags.From), settings, warnings);
        warnings.ForEach(parsed.Warn);
        List<StoredTopic> found;
        await using (var session = new StoreSession(access))
        {
            var name = parsed.GetValue(flags.Topic);
            var search = session.Run((_, store) => new StoreCatalog(store).Find(name), cancel);
            await new ProgressLine(output).ShowDuring(search, static () => "reading the manifests");
            found = await search;
        }
        if (parsed.GetValue(flags.List))
        {
            _printer.List(found);
            return ExitCode.Ok;
        }
        await Restore(access, Candidates(found), cancel);
        return ExitCode.Ok;
    }

    private List<StoredTopic> Candidates(List<StoredTopic> found)
    {
        var (name, folder) = (parsed.GetValue(flags.Topic), parsed.GetValue(flags.Folder)?.TrimEnd('/'));
        return found.FindAll(it => folder is null || it.Folder == folder) is [_, ..] candidates
            ? candidates
            : throw new CommandException(
                $"the store has no topic '{name}'{(folder is null ? "" : $" in {folder}")}. --list shows "
                + "what it has. The URL must be the remote.log.storage.url of the earlier cluster.");
    }

    /// <summary>The target of an unfinished restore may upload to the same store, and is no source.</summary>
    private StoredTopic Choose(List<StoredTopic> found, Uuid? targetId)
    {
        var topic = found.FindAll(it => targetId is null || it.Description?.Id != targetId) switch
        {
            [var only] => only,
            [] => throw new CommandException(
                $"topic '{found[0].Name}' exists, and {found[0].Folder} is its own folder. Give the store or "
                + "the folder of the earlier topic, or name a new topic with --to-topic."),
            var several => throw new CommandException(
                $"the store has several topics '{found[0].Name}'. Choose one with --folder: "
                + string.Join(", ", several.Select(static it => it.Label))),
        };
        if (topic.Partitions.FirstOrDefault(static it => it.Reading.Problem is not null) is { } damaged
            && (!parsed.GetValue(flags.SkipDamaged) || topic.Description is null))
        {
            var other = topic.Description is null ? "" : ", or add --skip-damaged to go without it";
            throw new CommandException($"{damaged.Reading.Problem}. Repair the store{other}.");
        }
        return topic;
    }

    private async Task Restore(StoreAccess access, List<StoredTopic> found, CancellationToken cancel)
    {
        var name = parsed.GetValue(flags.ToTopic) ?? found[0].Name;
        await using var session = new ClientSession(flags.Client.Target(parsed));
        var existing = await new TopicAdminQueries(session, cancel).Describe([name]);
        var stored = Choose(found, existing is [var only] ? only.Id : null);
        var topic = new NewTopic(name, stored.PartitionCount, parsed.GetValue(flags.ReplicationFactor) ?? -1)
        {
            Configs = [.. stored.Description!.Configs],
        };

        // With the earlier retention, the cluster could delete the old records at once.
        var configs = RestoreTarget.Keeping.SetItems(TopicConfigFlag.Read(parsed, flags.Config));
        var target = await session.Maintain(async queries => new RestoreTarget(queries, name), cancel);
        if (!await session.Maintain(_ => target.Begin(topic, [.. configs]), cancel))
        {
            output.Error.WriteLine($"Continuing the unfinished restore of {name}.");
        }
        if (target.UntieredReason is { } reason)
        {
            parsed.Warn($"{name} is not tiered, so it must fit on the brokers' disks. {reason}");
        }
        List<PartitionRestore> parts =
            [.. stored.Partitions.Select(it => new PartitionRestore(it, parsed.GetValue(flags.SkipDamaged)))];
        try
        {
            await new ProgressLine(output).ShowDuring(
                Copy(session, access, name, parts, cancel),
                () => $"{parts.Sum(static it => it.DoneBytes) / 1e6:F0} of {stored.SizeBytes / 1e6:F0} MB");
        }
        catch (Exception error) when (error is CommandException or OperationCanceledException)
        {
            output.Error.WriteLine($"The restore of {name} is unfinished. The same command continues it.");
            throw;
        }
        await End(session, target, name);
        _printer.Result(stored, name, parts, target.Configs);
    }

    /// <summary>A signal does not interrupt this step, because its outcome would then be unknown.</summary>
    private async Task End(ClientSession session, RestoreTarget target, string name)
    {
        try
        {
            await session.Apply(_ => target.End([]), CancellationToken.None);
        }
        catch (CommandException)
        {
            output.Error.WriteLine($"All records of {name} are restored, but it may lack its final configs. "
                + "The same command sets them, or says that the restore is complete.");
            throw;
        }
    }

    /// <summary>The store runs on the client's shard, so that no block changes threads.</summary>
    private static async Task Copy(
        ClientSession session,
        StoreAccess access,
        string topic,
        List<PartitionRestore> parts,
        CancellationToken cancel)
    {
        var shard = await session.Run(static async client => client.Shard, cancel);
        using var store = StoreSession.Open(shard, access);
        var unlimited = new TransferRate(shard, static () => long.MaxValue);
        var cache = new RemoteCache(shard, store, unlimited);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = PartitionsAtOnce,
            CancellationToken = cancel,
        };
        await Parallel.ForEachAsync(parts, options, async (part, stop) => await session.Apply(
            queries => part.Run(
                new RemoteLog(shard, store, part.Stored.Keys, cache, unlimited),
                new RestoreWriter(queries, new TopicPartition(topic, part.Stored.Index))),
            stop));
    }
}
