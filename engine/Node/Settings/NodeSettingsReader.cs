using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>
/// Turns the entries of a Kafka server.properties into validated settings. An invalid value is an error, and
/// a setting without effect always causes a warning.
/// </summary>
public static class NodeSettingsReader
{
    /// <param name="given">The raw names and values.</param>
    /// <param name="hostName">The host to advertise for a listener with a wildcard address.</param>
    /// <param name="ownerOf">
    /// Returns the node id in a log directory, or null for a new directory. It lets a node keep the id from
    /// an earlier Testbed release that ignored broker.id. If omitted, broker.id always applies, and startup
    /// rejects directories with another node id.
    /// </param>
    public static SettingsReading Read(
        IEnumerable<KeyValuePair<string, string>> given,
        string hostName,
        Func<string, NodeId?>? ownerOf = null)
    {
        var warnings = new List<string>();
        var errors = new List<string>();
        var checker = new GivenSettings(warnings, errors);
        var checkedValues = checker.Check(given);
        new BrokerIdSetting(checkedValues, ownerOf ?? (static _ => null)).Take(warnings, errors);
        var values = new SettingValues(BrokerSettingTable.Table, checkedValues);

        var roles = new ClusterRoles(values);
        var reader = new ListenerReader(values, roles, errors);
        var listeners = reader.Read("listeners");
        reader.CheckPorts(listeners);
        reader.CheckControllers();
        var controllers = roles.TakeControllers(listeners);
        var voters = roles.ReadVoters(controllers, errors);
        var bootstrap = roles.ReadBootstrap(errors);
        CheckRoles(roles, listeners, errors);
        var advertised = reader.Read("advertised.listeners");
        var own = new OwnController(controllers, roles.TakeControllers(advertised));
        CheckIdentity(values, errors);
        CheckPlace(values, advertised, errors);
        StoreUrl.Check(values, warnings, errors);
        if (DirectorySettings.CordonProblem(values.LogDirectories, values.Text(Setting.Log.CordonedDirs.Name))
            is { } mistake)
        {
            warnings.Add(mistake);
        }
        if (checker.NamesZooKeeper && voters.Count + bootstrap.Count == 0
            && ZooKeeperPeers.Problem(values) is { } split)
        {
            // A node that already has data must still serve it.
            var isNew = values.LogDirectories.All(directory => ownerOf?.Invoke(directory) is null);
            (isNew ? errors : warnings).Add(split);
        }
        if (errors.Count > 0)
        {
            return new SettingsReading(null, warnings, errors);
        }
        var told = reader.Advertise(listeners, advertised, hostName);
        var securityReader = new SecurityReader(values, reader, warnings, errors);
        var hasPeers = voters.Count + bootstrap.Count > 0;
        var security = securityReader.Read(listeners, controllers, hasPeers);
        checker.WarnAbout(security);
        var quorum = voters.Select(static it => it.Address).Concat(bootstrap);
        if (OpenControllers.Problem(values, security, listeners, controllers, quorum) is { } open)
        {
            errors.Add(open);
        }
        if (errors.Count > 0)
        {
            return new SettingsReading(null, warnings, errors);
        }
        var settings = new NodeSettings(values, listeners, told, controllers, voters)
        {
            Security = security,
            QuorumBootstrap = bootstrap,
            AdvertisedControllers = own.Advertised,
            HostName = hostName,
            IsOwnBootstrap = roles.IsController && voters.Count == 0
                && bootstrap is [var only] && own.IsAt(only, hostName),
        };
        return new SettingsReading(settings, warnings, errors);
    }

    private static void CheckRoles(ClusterRoles roles, List<Listener> listeners, List<string> errors)
    {
        if (listeners.Count == 0 && roles.IsBroker && errors.Count == 0)
        {
            errors.Add("listeners has no entry for clients: add one such as PLAINTEXT://127.0.0.1:9092");
        }
        if (listeners.Count > 0 && !roles.IsBroker)
        {
            errors.Add($"listeners has {listeners[0]}, and a controller serves no clients: take it out, or "
                + "add broker to process.roles");
        }
    }

    /// <summary>Templates make these mistakes.</summary>
    private static void CheckPlace(SettingValues values, List<Listener> advertised, List<string> errors)
    {
        if (values.IsGiven(Setting.Node.BrokerRack) && values.Get(Setting.Node.BrokerRack) is null or "")
        {
            errors.Add("broker.rack is empty, so replicas are not spread over racks; set it, or remove it");
        }
        errors.AddRange(advertised
            .Where(static it => it.Address.Host.Contains(':') && !IpSyntax.IsAddress(it.Address.Host))
            .Select(static it => $"advertised.listeners: no client can reach {it.Name}, because its host "
                + $"{it.Address.Host} has a port or a scheme; write {it.Name}://HOST:PORT"));
    }

    private static void CheckIdentity(SettingValues values, List<string> errors)
    {
        if (values.IsGiven(Setting.Node.Id) && values.Get(Setting.Node.Id) < 0)
        {
            errors.Add($"node.id={values.Get(Setting.Node.Id)}: allowed is 0 or more");
        }
        if (values.Get(Setting.Controller.NumPartitions) is < 1 and var count)
        {
            errors.Add($"num.partitions={count}: allowed is 1 or more");
        }
        if (values.Get(Setting.Replica.SelectorClass) is { } selector && !ReplicaSelector.IsKnown(selector))
        {
            errors.Add($"{ReplicaSelector.Setting}={selector}: allowed are {ReplicaSelector.NearestRack} and "
                + ReplicaSelector.Leader);
        }
        var directories = values.LogDirectories;
        if (directories.Length == 0)
        {
            errors.Add("log.dirs is empty: name at least one directory");
        }
        var twice = directories
            .GroupBy(name => name, StringComparer.Ordinal)
            .FirstOrDefault(group => group.Count() > 1);
        if (twice is not null)
        {
            errors.Add($"log.dirs names {twice.Key} twice: name each directory once");
        }
    }
}

/// <summary>
/// The result of reading a node's settings, with messages for the operator. <paramref name="Settings"/> is
/// null if there is an error.
/// </summary>
public sealed record SettingsReading(
    NodeSettings? Settings, IReadOnlyList<string> Warnings, IReadOnlyList<string> Errors);
