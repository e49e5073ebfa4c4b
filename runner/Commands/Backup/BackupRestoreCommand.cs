using System;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Backups;
using Testbed.Node.Controller;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Stores;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Testbed.Runner.Commands.Topics;

namespace Testbed.Runner.Commands.Backup;

/// <summary>`testbed backup restore`: restores one topic into a running cluster.</summary>
internal sealed class BackupRestoreCommand(Output output)
{
    private readonly BackupStoreFlags _store = new("--from", "The store with the backup.");
    private readonly ClientFlags _client = new();
    private readonly Option<short?> _replicas = TopicsFlags.NewReplicationFactor();
    private readonly Option<string[]> _config = TopicConfigFlag.New();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<string> _topic =
        new("--topic") { Description = "The topic in the backup.", HelpName = "name", Required = true };

    private readonly Option<string?> _toTopic = new("--to-topic")
    {
        Description = "The name of the new topic. Default: that in the backup.",
        HelpName = "name",
    };

    private readonly Option<string[]> _group = new("--group")
    {
        Description = "A group that gets its offsets in the new topic. May be repeated.",
        HelpName = "id",
    };

    private readonly Option<bool> _allGroups =
        new("--all-groups") { Description = "Sets the offsets of all groups that had some in the topic." };

    private readonly Option<bool> _skipDamaged =
        new("--skip-damaged") { Description = "Goes on without the records that are damaged or lacking." };

    public Command Build()
    {
        _store.Id.Description = "The backup. Default: the newest that has the topic.";
        _replicas.Description = "Replicas per partition. Default: as before, but at most one on each broker.";
        var command = new Command(
            "restore",
            "Restores a topic as a new topic of a running cluster, with the same offsets. After an "
                + "interruption, the same command continues.")
        {
            _store.Url, _store.Config, _store.Id, _topic, _toTopic, _group, _allGroups, _replicas, _config,
            _skipDamaged, _json,
        };
        _client.AddTo(command);
        command.Validators.Add(result =>
        {
            FlagRules.Exclude(result, _group, _allGroups);
            TopicConfigFlag.Validate(result, _config);
        });
        command.SetAction(Run);
        return command;
    }

    private static void WarnOfLosses(ParseResult parsed, string name, RestoredTopic restored)
    {
        foreach (var it in restored.Partitions)
        {
            var partition = $"{name}-{it.Saved.Name.Partition}";
            parsed.Warn(it.Saved.Problem is { } problem ? $"{partition} is empty: {problem}" : null);
            it.Gaps.ForEach(gap =>
                parsed.Warn($"{partition} lacks records between the offsets {gap.Start} and {gap.End - 1}"));
        }
    }

    private TopicRestoreOptions OptionsOf(ParseResult parsed)
    {
        var topic = parsed.GetRequiredValue(_topic);
        var name = parsed.GetValue(_toTopic) ?? topic;
        if ((TopicNames.Problem(topic) ?? TopicNames.Problem(name)) is { } problem)
        {
            throw new CommandException(problem, ExitCode.Usage);
        }
        return new(topic, name)
        {
            BackupId = parsed.GetValue(_store.Id),
            ReplicationFactor = parsed.GetValue(_replicas),
            Configs = TopicConfigFlag.Read(parsed, _config),
            Groups = parsed.GetValue(_allGroups) ? null : parsed.GetValue(_group) ?? [],
            SkipsDamage = parsed.GetValue(_skipDamaged),
        };
    }

    private async Task Run(ParseResult parsed, CancellationToken cancel)
    {
        var (access, options) = (_store.Access(parsed), OptionsOf(parsed));
        await using var session = new ClientSession(_client.Target(parsed));
        await session.FindBrokers(cancel);
        var shard = await session.Run(static async client => client.Shard, cancel);
        using var store = StoreSession.Open(shard, access);
        var restore =
            await session.Maintain(async it => new TopicRestore(it, new(shard, store), options), cancel);
        var (running, progress) = (session.Maintain(_ => restore.Run(), cancel), restore.Progress);
        try
        {
            await new ProgressLine(output).ShowDuring(running, () =>
                $"{(restore.BegunId is null ? "checking" : "writing")}: {progress.DoneBytes / 1e6:F0} of "
                + $"{progress.TotalBytes / 1e6:F0} MB");
            Print(parsed, options, await running);
        }
        catch (Exception error)
            when (error is CommandException or OperationCanceledException && restore.BegunId is { } id)
        {
            output.Error.WriteLine($"The restore of {options.ToTopic} from backup {id} is unfinished. Mend "
                + "the cause, and run the same command again.");
            throw;
        }
    }

    private void Print(ParseResult parsed, TopicRestoreOptions options, RestoredTopic restored)
    {
        var name = options.ToTopic;
        WarnOfLosses(parsed, name, restored);
        parsed.Warn(restored.UntieredReason is { } reason ? $"{name} is not tiered. {reason}" : null);
        parsed.Warn(options.Groups is null && restored.Groups is []
            ? $"the backup has no offsets of groups in {options.Topic}"
            : null);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new
            {
                Topic = name,
                Backup = restored.BackupId,
                Partitions = restored.Partitions.Select(static it => new
                {
                    it.Saved.Name.Partition,
                    it.Saved.Start,
                    it.Saved.End,
                    Error = it.Saved.Problem,
                    Skipped = it.Gaps.Select(static gap => new { gap.Start, gap.End }),
                }),
                Groups = restored.Groups.Select(static it => it.Id),
                KeptSettings = restored.Kept.ToDictionary(),
            });
        }
        else
        {
            var megabytes = restored.Partitions.Sum(static it => it.Saved.SizeBytes) / 1e6;
            output.WriteLine($"restored topic {name} from backup {restored.BackupId}: "
                + $"{restored.Partitions.Count} partitions, {megabytes:0.0##} MB");
            restored.Kept.ForEach(it =>
                output.WriteLine($"kept {it.Key}={it.Value}, although these brokers have another default"));
            restored.Groups.ForEach(it => output.WriteLine($"set the offsets of group {it.Id}"));
        }
        output.Flush();
    }
}
