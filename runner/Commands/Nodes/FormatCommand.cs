using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Node.Boot;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Settings;
using Testbed.Runner.Commands.Backup;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>`testbed format`: formats log directories for a cluster before a node first starts.</summary>
internal sealed class FormatCommand(FormatFlags flags, Output output, ParseResult parsed)
{
    private NodeRestore? _restore;

    public static Command Build(Output output)
    {
        var flags = new FormatFlags();
        var command = new Command(
            "format",
            "Formats log directories, which the controllers of a new cluster need before their first start. "
                + "It can also choose the cluster id, or set up a quorum whose controllers can be added and "
                + "removed.");
        flags.AddTo(command);
        command.SetAction((parsed, cancel) => new FormatCommand(flags, output, parsed).ReadAndRun(cancel));
        return command;
    }

    private async Task<int> ReadAndRun(CancellationToken cancel)
    {
        if (parsed.GetValue(flags.Brokers) is { } brokers)
        {
            var parts = flags.RestoredParts(parsed);
            _restore = await NodeRestore.Read(flags.Backup, parts, brokers, parsed, cancel);
        }
        return await Run();
    }

    private async Task<int> Run()
    {
        var start = flags.Node.Settings(parsed);
        if (!start.TryCollect(out var given, out var problem))
        {
            return Refuse(problem);
        }
        start.PrintNotice(output);
        var id = _restore?.Cluster.Id ?? parsed.GetValue(flags.ClusterId);
        if (_restore is not null && given.Any(it => it.Key == BrokerSettingTable.ClusterId && it.Value != id))
        {
            return Refuse($"the restored cluster gets a new id. Change the setting to cluster.id={id}");
        }
        if (id is not null && ClusterIdProblem(id) is { } unfit)
        {
            return Refuse(unfit);
        }
        var reading = NodeSettingsReader.Read(
            id is null ? given : [.. given, new(BrokerSettingTable.ClusterId, id)],
            ThisMachine.HostName,
            DirectoryOwner.Of);
        if (reading.Settings is not { } settings)
        {
            return Refuse(string.Join(Environment.NewLine + "error: ", reading.Errors));
        }
        if (!TryFounders(parsed.GetValue(flags.InitialControllers), out var founders, out problem))
        {
            return Refuse(problem);
        }
        var isStandalone = parsed.GetValue(flags.Standalone);
        if (isStandalone && founders.Count > 0)
        {
            return Refuse("--standalone and --initial-controllers both name the first voters; give one");
        }
        var isJoining = parsed.GetValue(flags.NoInitialControllers);
        if (isJoining && (isStandalone || founders.Count > 0))
        {
            return Refuse("--no-initial-controllers says that there are voters already; "
                + "leave out --standalone and --initial-controllers");
        }
        var existing = DirectoryPreflight.DirectoriesOf(settings).Where(static one => !IsNew(one)).ToList();

        // True if neither a flag nor a formatted directory determines the initial voters.
        var lacksVoters = !isStandalone && founders.Count == 0 && existing.Count == 0;
        if (settings.IsOwnBootstrap && lacksVoters && !isJoining)
        {
            return Refuse("controller.quorum.bootstrap.servers names only this node: add --standalone to "
                + "create a cluster, or --no-initial-controllers to join one");
        }
        var isVoterless = HasDynamicQuorum(settings) && lacksVoters;
        if (isVoterless && _restore is not null && settings.IsController && !isJoining)
        {
            return Refuse("the restored cluster has no voters yet: give each controller the same "
                + "--initial-controllers, or one --standalone and the others --no-initial-controllers");
        }
        if (isVoterless && settings.ClusterId is null)
        {
            return Refuse("this node joins an existing cluster: set --cluster-id to the id that `testbed "
                + "quorum describe` shows");
        }
        return await Format(settings, existing, new NodeFormatOptions
        {
            IgnoresFormatted = parsed.GetValue(flags.IgnoreFormatted),
            IsStandalone = isStandalone,
            InitialVoters = founders,
            FirstRecords = [.. _restore?.Cluster.Records() ?? flags.Levels(parsed), .. flags.Users(parsed)],
        });
    }

    /// <summary>
    /// Scripts pass --ignore-formatted before each start. They must get past a replaced disk, so it is then
    /// prepared for catching up.
    /// </summary>
    private async Task<int> Format(NodeSettings settings, List<string> existing, NodeFormatOptions options)
    {
        var tie = existing.Count > 0 || parsed.GetValue(flags.AcceptMetadataLoss)
            ? ClusterTie.None
            : await NodeFormatting.FindTie(settings, OtherVoters(settings, options));
        if (tie == ClusterTie.Member && !options.IgnoresFormatted)
        {
            return Refuse($"the cluster exists, and node {settings.NodeId} may have stored its metadata. "
                + "Formatting could erase that metadata. Start the node without formatting, with the "
                + "cluster's id in cluster.id, so that it catches up. If no leader is elected then, see "
                + "\"A controller has lost its disk\" in docs/operating/troubleshooting.md");
        }
        var isJoining = tie == ClusterTie.Member || (tie == ClusterTie.Late && options.InitialVoters is []);
        var mayFound = existing.Count == 0 && !isJoining && settings.IsController
            && (!HasDynamicQuorum(settings) || options.IsStandalone || options.InitialVoters.Count > 0);
        if (mayFound && _restore is null && RestoredIds.Has(settings.ClusterId))
        {
            return Refuse($"{settings.ClusterId} is the id of a restored cluster, which this node would "
                + "begin without its topics. Add --from-backup and --brokers, as on the other nodes");
        }
        options = isJoining
            ? options with { MayHaveLostRecords = true, IsStandalone = false, InitialVoters = [] }
            : options;
        var isResumed = _restore is not null && NodeRestore.IsUnfinished(settings);
        var mayRestore = isResumed || (existing.Count == 0 && tie != ClusterTie.Member);
        if (await Write(settings, options, mayRestore) is { } problem)
        {
            return Refuse(problem);
        }
        Tell(settings, isResumed ? [] : existing);
        if (isJoining)
        {
            output.WriteLine("the cluster exists already, so this node will catch up before it votes");
        }
        return ExitCode.Ok;
    }

    /// <summary>A former member of the cluster copies its replicas from that, not from a backup.</summary>
    private Task<string?> Write(NodeSettings settings, NodeFormatOptions options, bool mayRestore)
    {
        if (_restore?.ForeignDirectory(settings) is { } foreign)
        {
            return Task.FromResult<string?>(
                $"{foreign} belongs to another cluster, or to the restore of another backup. Empty it first");
        }
        if (_restore is null || !mayRestore)
        {
            return NodeFormatting.Run(settings, options);
        }
        if (_restore.Cluster.TieredTopics.ToList() is [_, ..] tiered)
        {
            parsed.Warn(
                $"all records of {string.Join(", ", tiered)} are restored to the brokers' disks. To tier "
                + "them again, set remote.storage.enable=true in the new cluster");
        }
        return _restore.Run(settings, options with { IgnoresFormatted = true }, output);
    }

    private static bool HasDynamicQuorum(NodeSettings settings) =>
        settings is { QuorumBootstrap.Count: > 0, Voters.Count: 0 };

    /// <summary>Returns none unless the format makes this node a voter.</summary>
    private static List<NetworkAddress> OtherVoters(NodeSettings settings, NodeFormatOptions options)
    {
        var all = settings.Voters.Select(static it => (it.Node, it.Address))
            .Concat(options.InitialVoters.Select(static it => (it.Key.Node, it.Endpoints[0].Address)))
            .ToLookup(it => it.Node == settings.NodeId, static it => it.Address);
        return options.IsStandalone && !settings.IsOwnBootstrap ? [.. settings.QuorumBootstrap]
            : all.Contains(true) ? [.. all[false]]
            : [];
    }

    private void Tell(NodeSettings settings, List<string> existing)
    {
        var formatted = DirectoryPreflight.DirectoriesOf(settings).Except(existing).ToList();
        if (formatted.Count > 0)
        {
            output.WriteLine($"formatted {string.Join(", ", formatted)} for node {settings.NodeId}");
        }
        if (existing.Count > 0)
        {
            output.WriteLine($"formatted already, and left as before: {string.Join(", ", existing)}");
        }
    }

    public static string? ClusterIdProblem(string id) =>
        string.IsNullOrWhiteSpace(id) || id.Trim().Any(char.IsControl)
            ? "--cluster-id is empty or has several lines: omit it to generate an id, or give one from "
                + "`testbed random-uuid`"
            : null;

    public static bool IsNew(string directory) =>
        !File.Exists(Path.Combine(directory, MetaProperties.FileName));

    private static bool TryFounders(
        string? list, out List<Voter> founders, [NotNullWhen(false)] out string? problem)
    {
        (founders, problem) = ([], null);
        foreach (var text in SettingValues.Split(list))
        {
            var colon = text.LastIndexOf(':');
            if (colon < 0
                || QuorumVoter.TryParse(text[..colon]) is not { } voter
                || !Uuid.TryParse(text[(colon + 1)..], out var directory))
            {
                problem = $"--initial-controllers: '{text}' does not look like 1@host:9093:DIRECTORY-ID";
                return false;
            }
            founders.Add(new Voter(new ReplicaKey(voter.Node, directory))
            {
                Endpoints = [new VoterEndpoint("CONTROLLER", voter.Address)],
            });
        }
        return true;
    }

    private int Refuse(string problem)
    {
        output.Error.WriteLine($"error: {problem}");
        return ExitCode.Usage;
    }
}
