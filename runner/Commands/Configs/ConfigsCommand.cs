using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Testbed.Wire;

namespace Testbed.Runner.Commands.Configs;

/// <summary>
/// `testbed configs`: describes and alters settings of topics, brokers, groups and client metrics, as
/// kafka-configs.sh does. <see cref="ClientQuotas"/> handles quotas.
/// </summary>
internal sealed class ConfigsCommand
{
    private const long TimeoutMs = ClientSession.ChangeTimeoutMs;

    private readonly ConfigsFlags _flags;
    private readonly Output _output;
    private readonly ParseResult _parsed;
    private readonly ClusterTarget _target;
    private readonly ConfigsPrinter _printer;
    private readonly ConfigEntity _entity;
    private readonly bool _isAlter;
    private readonly IReadOnlyList<AlterConfigOp> _changes;    // empty with --describe

    private ConfigsCommand(ConfigsFlags flags, Output output, ParseResult parsed)
    {
        (_flags, _output, _parsed) = (flags, output, parsed);
        _target = flags.Client.Target(parsed);
        _printer = new ConfigsPrinter(output, parsed.GetValue(flags.Json), parsed.GetValue(flags.All));
        _entity = flags.Entity(parsed);
        _isAlter = parsed.GetValue(flags.Alter);
        _changes = flags.Changes(parsed);
    }

    public static Command Build(Output output)
    {
        var flags = new ConfigsFlags();
        var command = new Command(
            "configs",
            "Describes and alters settings of topics, brokers, groups and client metrics, and the quotas of "
                + "users, clients and IPs. Also sets the SCRAM passwords of users.");
        flags.AddTo(command);
        command.SetAction((parsed, cancel) => flags.Quotas(parsed).Count > 0
            ? new ClientQuotas(flags, output, parsed).Run(cancel)
            : new ConfigsCommand(flags, output, parsed).Run(cancel));
        return command;
    }

    private async Task<int> Run(CancellationToken cancel)
    {
        await using var session = new ClientSession(_target);
        await (_isAlter ? Alter(session, cancel) : Describe(session, cancel));
        return ExitCode.Ok;
    }

    private async Task Alter(ClientSession session, CancellationToken cancel)
    {
        var warning = await DeletionWarning.Ask(session, _entity.Kind, _entity.Name!, _changes, cancel);
        if (_parsed.GetValue(_flags.DryRun))
        {
            PrintPreview(warning);
            return;
        }
        _parsed.Warn(warning?.Text);
        if (warning?.Text is not null && _output.IsInteractive && !_parsed.GetValue(_flags.Force)
            && !await _output.IsConfirmed("Change the settings?", cancel))
        {
            throw new CommandException("nothing was changed; answer y, or add --force");
        }
        var outcome = await session.Change(
            admin => admin.AlterConfigs(_entity.Kind, _entity.Name!, _changes, TimeoutMs), cancel);
        ThrowIfFailed(_entity, outcome.Error, outcome.Message);
        _printer.PrintAltered(_entity);
    }

    private void PrintPreview(DeletionWarning? warning)
    {
        if (warning is null)
        {
            throw new CommandException(
                $"no broker can tell what this change of {_entity} would delete. Check the name, the values "
                + "and your permission AlterConfigs. Kafka and release 7 cannot tell");
        }
        if (_parsed.GetValue(_flags.Json))
        {
            _output.PrintJson(new { Warning = warning.Text, warning.Deletions });
        }
        else
        {
            _output.WriteLine(warning.Text ?? "This change would delete no record now.");
        }
    }

    private async Task Describe(ClientSession session, CancellationToken cancel)
    {
        var names = _entity.Name is { } only
            ? [only]
            : await new EntityNames(session).List(_entity.Kind, cancel);
        var described = names.Count == 0
            ? []
            : await session.Query(
                admin => admin.DescribeConfigs(_entity.Kind, names, ClientSession.QueryTimeoutMs), cancel);
        foreach (var one in described)
        {
            ThrowIfFailed(_entity with { Name = one.Name }, one.Error, one.Message);
        }
        if (_entity.Name is { } name && !_printer.HasLines(_entity, described[0]))
        {
            await ThrowIfMissing(session, name, cancel);
        }
        _printer.Print(_entity.Kind, described);
        var missing = new MissingBrokers(session, cancel);
        _parsed.Warn(_entity switch
        {
            (ConfigResourceKind.Broker, null) => await missing.Warning("their settings are left out"),
            (ConfigResourceKind.Group, null) => await missing.OfGroups(),
            _ => null,
        });
    }

    /// <summary>
    /// Checks that a group or client metrics resource exists. DescribeConfigs succeeds even for unknown names
    /// of these types.
    /// </summary>
    private async Task ThrowIfMissing(ClientSession session, string name, CancellationToken cancel)
    {
        if (_entity.Kind is ConfigResourceKind.Topic or ConfigResourceKind.Broker)
        {
            return;
        }
        var known = await new EntityNames(session).List(_entity.Kind, cancel);
        if (!known.Contains(name))
        {
            var type = ConfigTypeNames.Type(_entity.Kind);
            throw new CommandException($"{_entity} does not exist and has no settings. To list the existing "
                + $"ones: testbed configs --describe --entity-type {type}");
        }
    }

    private static void ThrowIfFailed(ConfigEntity entity, ErrorCode error, string? message)
    {
        if (error != ErrorCode.None)
        {
            throw entity.Kind == ConfigResourceKind.Topic
                ? ClientErrors.OfTopic(entity.Name!, error, message)
                : new CommandException($"{entity}: {ClientErrors.Words(error, message)}");
        }
    }
}
