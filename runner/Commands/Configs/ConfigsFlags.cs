using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations.Settings;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Configs;

/// <summary>Defines and validates the flags of `testbed configs`. They have Kafka's names.</summary>
internal sealed class ConfigsFlags
{
    private readonly EntityFlags _entity = new();

    private readonly Option<string[]> _add = new("--add-config")
    {
        Description = "With --alter: settings to set. Put values with commas in brackets: a=1,b=[x,y].",
        HelpName = "name=value,...",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string?> _file = new PathOption<string?>("--add-config-file")
    {
        Description = "With --alter: a properties file with the settings to set.",
        HelpName = "file",
    };

    private readonly Option<string[]> _delete = new("--delete-config")
    {
        Description = "With --alter: settings to remove, so that their defaults apply again.",
        HelpName = "name,...",
        DefaultValueFactory = _ => [],
    };

    private List<AlterConfigOp> _ofFile = [];    // read during validation

    public ClientFlags Client { get; } = new();

    public Option<bool> Describe { get; } = new("--describe")
    {
        Description = "Prints the dynamic settings of the entity, or of all entities of the type.",
    };

    public Option<bool> Alter { get; } = new("--alter")
    {
        Description = "Changes settings. Applies either all of the changes or none.",
    };

    public Option<bool> All { get; } = new("--all")
    {
        Description = "With --describe: prints all settings, including static and default values.",
    };

    public Option<bool> DryRun { get; } = new("--dry-run")
    {
        Description = "With --alter: only prints which records the change of a topic or broker would delete.",
    };

    public Option<bool> Force { get; } = new("--force")
    {
        Description = "With --alter: does not ask at a terminal before a change that deletes records.",
    };

    public Option<bool> Json { get; } = new("--json") { Description = "Prints JSON." };

    public void AddTo(Command command)
    {
        Client.AddTo(command);
        command.Add(Describe);
        command.Add(Alter);
        _entity.AddTo(command);
        Option[] options = [_add, _file, _delete, All, DryRun, Force, Json];
        foreach (var option in options)
        {
            command.Add(option);
        }
        command.Validators.Add(Validate);
    }

    /// <summary>Returns the topic, broker, group or client metrics resource that the flags select.</summary>
    public ConfigEntity Entity(ParseResult parsed) => _entity.Read(parsed.CommandResult);

    /// <summary>Returns the selected user, client id or IP; empty for entity types without quotas.</summary>
    public IReadOnlyList<QuotaPart> Quotas(ParseResult parsed) => _entity.ReadQuotas(parsed.CommandResult);

    /// <summary>Returns the changes of --delete-config, followed by those of --add-config.</summary>
    public IReadOnlyList<AlterConfigOp> Changes(ParseResult parsed)
    {
        var changes = new List<AlterConfigOp>();
        foreach (var names in parsed.GetValue(_delete) ?? [])
        {
            foreach (var name in names.Split(','))
            {
                changes.Add(new AlterConfigOp(name.Trim(), null));
            }
        }
        foreach (var list in parsed.GetValue(_add) ?? [])
        {
            var isValid = ConfigList.TryParse(list, changes, out _);
            Invariant.Assert(isValid);
        }
        return [.. changes, .. _ofFile];
    }

    private void Validate(CommandResult result)
    {
        if (!FlagRules.RequireOne(result, Describe, Alter) || !_entity.Validate(result))
        {
            return;
        }
        FlagRules.Allow(result, _add, Alter);
        FlagRules.Allow(result, _file, Alter);
        FlagRules.Exclude(result, _file, _add);
        FlagRules.Allow(result, _delete, Alter);
        FlagRules.Allow(result, All, Describe);
        FlagRules.Allow(result, DryRun, Alter);
        FlagRules.Allow(result, Force, Alter);
        if (result.GetValue(Alter))
        {
            ValidateChange(result);
        }
    }

    private void ValidateChange(CommandResult result)
    {
        var quotas = _entity.ReadQuotas(result);
        if (quotas.Count > 0 ? quotas.Any(static part => part.IsAny) : _entity.Read(result).Name is null)
        {
            result.AddError(
                "--alter needs --entity-name, or --entity-default for all brokers, users, clients or ips.");
        }
        if (result.GetValue(DryRun) && (quotas.Count > 0
            || _entity.Read(result).Kind is not (ConfigResourceKind.Topic or ConfigResourceKind.Broker)))
        {
            result.AddError("--dry-run is for topics and brokers, whose settings can delete records.");
        }
        if (!new Option[] { _add, _file, _delete }.Any(flag => FlagRules.IsGiven(result, flag)))
        {
            result.AddError("--alter needs --add-config or --delete-config.");
        }
        if (result.GetValue(_file) is { } path)
        {
            _ofFile = [.. PropertiesFile.Read(_file.Name, path)
                .Select(static one => new AlterConfigOp(one.Key, one.Value.Trim()))];
            QuotaFlags.Changes(quotas.Count > 0 ? _ofFile : [], result);
            if (_ofFile.Count == 0)
            {
                result.AddError($"{_file.Name} {path} has no settings.");
            }
        }
        foreach (var list in result.GetValue(_add) ?? [])
        {
            var changes = new List<AlterConfigOp>();
            if (!ConfigList.TryParse(list, changes, out var mistake))
            {
                result.AddError($"--add-config: {mistake}.");
            }
            else if (quotas.Count > 0)
            {
                QuotaFlags.Changes(changes, result);
            }
        }
    }
}
