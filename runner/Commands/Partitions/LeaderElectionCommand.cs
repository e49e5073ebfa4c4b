using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Testbed.Wire;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>`testbed leader-election`: elects partition leaders, as kafka-leader-election.sh does.</summary>
internal sealed class LeaderElectionCommand
{
    private const string Example = """{"partitions":[{"topic":"orders","partition":0}]}""";

    private readonly ClientFlags _client = new("--admin.config");
    private readonly Option<string?> _file = PartitionListFile.Flag("--path-to-json-file", Example);
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };
    private readonly Option<bool> _all = new("--all-topic-partitions") { Description = "All partitions." };
    private readonly Option<string?> _topic = new("--topic") { Description = "A topic.", HelpName = "name" };

    private readonly Option<string> _kind = new("--election-type")
    {
        Description =
            "preferred makes the first replica the leader, if it is in sync. unclean gives a partition "
            + "without a leader any live replica, which can lose records.",
        HelpName = "preferred|unclean",
        CompletionSources = { "preferred", "unclean" },
        Required = true,
    };

    private readonly Option<int?> _partition = new("--partition")
    {
        Description = "The partition of --topic.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public static Command Build(Output output)
    {
        var flags = new LeaderElectionCommand();
        var command = new Command("leader-election", "Elects the leaders of partitions.")
        {
            flags._kind, flags._topic, flags._partition, flags._all, flags._file, flags._json,
        };
        flags._client.AddTo(command);
        command.Validators.Add(flags.Validate);
        command.SetAction((parsed, cancel) => flags.Run(output, parsed, cancel));
        return command;
    }

    private void Validate(CommandResult result)
    {
        FlagRules.RequireOne(result, _topic, _all, _file);
        FlagRules.Allow(result, _partition, _topic);
        FlagRules.Allow(result, _topic, _partition);
        if (result.GetRequiredValue(_kind).ToUpperInvariant() is not ("PREFERRED" or "UNCLEAN"))
        {
            result.AddError("--election-type must be preferred or unclean.");
        }
    }

    private async Task<int> Run(Output output, ParseResult parsed, CancellationToken cancel)
    {
        var kind = Enum.Parse<LeaderElectionType>(parsed.GetRequiredValue(_kind), ignoreCase: true);
        List<TopicPartition>? partitions = parsed.GetValue(_file) is not null
            ? [.. new PartitionListFile(parsed, _file, Example).Partitions(static _ => 0).Keys]
            : parsed.GetValue(_topic) is { } topic ? [new(topic, parsed.GetValue(_partition)!.Value)]
            : null;
        await using var session = new ClientSession(_client.Target(parsed));
        var outcomes = await session.Change(
            admin => admin.Partitions.ElectLeaders(kind, partitions, ClientSession.ChangeTimeoutMs), cancel);
        if (parsed.GetValue(_json))
        {
            output.PrintJson(outcomes.Select(static outcome => new
            {
                outcome.Partition.Topic,
                outcome.Partition.Partition,
                Elected = outcome.Error == ErrorCode.None,
                Error = IsFailure(outcome) ? outcome.Error.KafkaName() : null,
            }));
        }
        else
        {
            Print(ErrorCode.None, $"Successfully completed leader election ({$"{kind}".ToUpperInvariant()})");
            Print(ErrorCode.ElectionNotNeeded, "Valid replica already elected");
        }
        if (outcomes.Count == 0)
        {
            await output.Error.WriteLineAsync("no partition needs an election", cancel);
        }
        return PartitionFailures.Report(output, [.. outcomes.Where(IsFailure)]);

        void Print(ErrorCode error, string words)
        {
            if (outcomes.Where(one => one.Error == error).Select(one => one.Partition)
                .ToList() is [_, ..] some)
            {
                output.WriteLine($"{words} for partitions {string.Join(", ", some)}");
            }
        }
    }

    private static bool IsFailure(PartitionOutcome outcome) =>
        outcome.Error is not (ErrorCode.None or ErrorCode.ElectionNotNeeded);
}
