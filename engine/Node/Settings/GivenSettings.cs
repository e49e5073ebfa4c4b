using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Node.Settings;

/// <summary>
/// Validates each configured setting and warns about those that the node ignores. A likely misspelling gets
/// its own warning; other unknown or unimplemented settings share one warning per kind. An unimplemented
/// setting that would restrict access is an error.
/// </summary>
internal sealed class GivenSettings(List<string> warnings, List<string> errors)
{
    /// <summary>The prefix of per-listener settings, as in listener.name.NAME.SETTING.</summary>
    private const string OfListener = "listener.name.";

    private static ImmutableArray<string> SecurePrefixes { get; } =
    [
        "ssl.", "sasl.", "delegation.token.", "connections.max.reauth.", "connection.failed.authentication.",
    ];

    /// <summary>Prefixes of valid Kafka settings that are not in the setting table.</summary>
    private static ImmutableArray<string> KnownPrefixes { get; } =
        [OfListener, "zookeeper.", "config.providers.", "super.users", "allow.everyone.if.no.acl.found"];

    private readonly SortedDictionary<string, string> _kept = new(StringComparer.Ordinal);
    private readonly List<string> _unused = [];
    private readonly List<string> _unknown = [];    // unknown names that resemble no known name
    private readonly List<string> _ofSecureListeners = [];    // unimplemented SSL and SASL settings

    /// <summary>Returns the known settings whose values are valid.</summary>
    public SortedDictionary<string, string> Check(IEnumerable<KeyValuePair<string, string>> given)
    {
        foreach (var (name, value) in given)
        {
            if (BrokerSettingTable.Table.TryGet(name, out var definition))
            {
                Keep(definition, value);
            }
            else if (ProtectiveSettings.Problem(name, value.Trim()) is { } problem)
            {
                errors.Add(problem);
            }
            else
            {
                Ignore(name);
            }
        }
        Tell(_unused, "that Testbed does not have yet", "");
        Tell(
            _ofSecureListeners,
            "for listeners with SSL or SASL",
            ", because all listeners are PLAINTEXT: nothing is encrypted, and clients need no password");
        if (_unknown.Count > 0)
        {
            warnings.Add(_unknown.Count == 1
                ? $"{_unknown[0]} is not a setting of Kafka or of Testbed and is ignored"
                : $"{string.Join(", ", _unknown)} are no settings of Kafka or of Testbed; each is ignored");
        }
        return _kept;
    }

    private void Tell(List<string> names, string which, string reason)
    {
        if (names.Count > 0)
        {
            warnings.Add(names.Count == 1
                ? $"{names[0]} is a setting of Kafka {which}; it is ignored{reason}"
                : $"{string.Join(", ", names)} are settings of Kafka {which}; each is ignored{reason}");
        }
    }

    private void Keep(SettingDefinition definition, string value)
    {
        if ((definition.Problem(value) ?? ProtectiveSettings.Problem(definition.Name, value.Trim()))
            is { } problem)
        {
            errors.Add(problem);
            return;
        }
        if (!EffectiveSettings.Has(definition.Name))
        {
            AddUnused(definition.Name);
        }
        _kept[definition.Name] = value;
    }

    private void AddUnused(string name)
    {
        var isOfListener = name.StartsWith(OfListener, StringComparison.Ordinal);
        var setting = isOfListener ? name[(name.IndexOf('.', OfListener.Length) + 1)..] : name;
        var isSecure = SecurePrefixes.Any(prefix => setting.StartsWith(prefix, StringComparison.Ordinal))
            || setting.Contains(".sasl.", StringComparison.Ordinal);    // as in plain.sasl.jaas.config
        (isSecure ? _ofSecureListeners : _unused).Add(name);
    }

    private void Ignore(string name)
    {
        if (name == "zookeeper.connect")
        {
            warnings.Add("zookeeper.connect is ignored, because there is no ZooKeeper: nodes of one cluster "
                + "need the same controller.quorum.voters");
        }
        else if (KnownPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            AddUnused(name);
        }
        else
        {
            var nearest = BrokerSettingTable.Table.Nearest(name);
            if (nearest is null)
            {
                _unknown.Add(name);
                return;
            }
            warnings.Add(
                $"{name} is not a setting of Kafka or of Testbed and is ignored; did you mean {nearest}?");
        }
    }
}
