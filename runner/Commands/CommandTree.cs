using System.CommandLine;
using System.CommandLine.Help;
using System.Linq;
using Testbed.Runner.Commands.Access;
using Testbed.Runner.Commands.Backup;
using Testbed.Runner.Commands.Cluster;
using Testbed.Runner.Commands.Configs;
using Testbed.Runner.Commands.Groups;
using Testbed.Runner.Commands.Logs;
using Testbed.Runner.Commands.Migrate;
using Testbed.Runner.Commands.Nodes;
using Testbed.Runner.Commands.Partitions;
using Testbed.Runner.Commands.Records;
using Testbed.Runner.Commands.Restore;
using Testbed.Runner.Commands.Schemas;
using Testbed.Runner.Commands.Shell;
using Testbed.Runner.Commands.Sim;
using Testbed.Runner.Commands.Terminal;
using Testbed.Runner.Commands.Test;
using Testbed.Runner.Commands.Topics;
using Testbed.Runner.Commands.Transactions;
using Testbed.Runner.Commands.Verify;

namespace Testbed.Runner.Commands;

/// <summary>The only list of all top-level commands, grouped by what a person wants to do.</summary>
internal static class CommandTree
{
    public static RootCommand Root(string description, Output output)
    {
        var help = new GroupedHelp();
        HelpSection[] sections =
        [
            new("Test your service", [TestCommand.Build(output, help), TestClusterCommand.Build(output)]),
            new("Run nodes", NodeCommands(output)),
            new("Write and read records", RecordCommands(output)),
            new("Look after groups and transactions", GroupCommands(output)),
            new("Change settings and permissions", SettingCommands(output)),
            new("Check a cluster", CheckCommands(output)),
            new("Maintain, restore and migrate a cluster", MaintenanceCommands(output)),
            new("Simulate clusters", [SimCommand.Build(output), ExploreCommand.Build(output)]),
            new("Set up your shell", [CompletionsCommand.Build(output), LinksCommand.Build(output)]),
        ];
        var root = new RootCommand(description);
        foreach (var command in sections.SelectMany(static section => section.Symbols).Cast<Command>())
        {
            root.Add(command);
        }
        help.Group(root, sections);
        root.Options.OfType<HelpOption>().Single().Action = help;
        return root;
    }

    private static Command[] NodeCommands(Output output) =>
    [
        ClusterCommand.Build(output),
        StartCommand.Build(output, CommandLine.Run),
        StopCommand.Build(output),
        FormatCommand.Build(output),
        RandomUuidCommand.Build(output),
        StorageInfoCommand.Build(output),
    ];

    private static Command[] RecordCommands(Output output) =>
    [
        TopicsCommand.Build(output),
        ProduceCommand.Build(output),
        ConsumeCommand.Build(output),
        ConsumeCommand.Build(output, new ShareConsumeFlags()),
        SchemasCommand.Build(output),
        OffsetsCommand.Build(output),
        DeleteRecordsCommand.Build(output),
    ];

    private static Command[] GroupCommands(Output output) =>
    [
        GroupsCommand.Build(output, new GroupsPrinter(output)),
        GroupsCommand.Build(output, new ShareGroupsPrinter(output)),
        GroupsCommand.Build(output, new StreamsGroupsPrinter(output)),
        ListGroupsCommand.Build(output),
        TransactionsCommand.Build(output),
    ];

    private static Command[] SettingCommands(Output output) =>
    [
        ConfigsCommand.Build(output),
        AclsCommand.Build(output),
        DelegationTokensCommand.Build(output),
        FeaturesCommand.Build(output),
    ];

    private static Command[] CheckCommands(Output output) =>
    [
        HealthCommand.Build(output),
        MaintainCommand.Build(output),
        BrokersCommand.Build(output),
        QuorumCommand.Build(output),
        LogDirsCommand.Build(output),
        ScrubCommand.Build(output),
        ClusterIdCommand.Build(output),
        ListEndpointsCommand.Build(output),
        ApiVersionsCommand.Build(output),
        VerifyCommand.Build(output),
        new("perf", "Measures how fast a cluster writes and reads.")
        {
            PerfProduceCommand.Build(output), PerfConsumeCommand.Build(output),
            PerfShareConsumeCommand.Build(output),
        },
        LogCommand.Build(output),
    ];

    private static Command[] MaintenanceCommands(Output output) =>
    [
        ReassignCommand.Build(output),
        LeaderElectionCommand.Build(output),
        AcceptLossCommand.Build(output),
        UnregisterCommand.Build(output),
        UnregisterControllerCommand.Build(output),
        RelocateCommand.Build(output),
        BackupCommand.Build(output),
        RestoreCommand.Build(output),
        StoreCommand.Build(output),
        MigrateCommand.Build(output),
    ];
}
