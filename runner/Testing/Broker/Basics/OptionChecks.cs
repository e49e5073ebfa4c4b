using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net;

namespace Testbed.Testing;

/// <summary>Finds the mistakes in <see cref="TestClusterOptions"/> before anything starts.</summary>
internal static class OptionChecks
{
    public const int BrokersMax = 20;

    /// <summary>Returns the first mistake, or null. The broker settings are checked later.</summary>
    public static string? ProblemOf(TestClusterOptions options) =>
        ProblemOfBrokers(options)
        ?? ProblemOfTopics(options.Topics)
        ?? ProblemOfPorts(options)
        ?? ProblemOfAccess(options);

    /// <summary>Reads NAME or NAME:PARTITIONS. Returns null for any other text.</summary>
    public static (string Name, int? Partitions)? TopicOf(string text) => text.Split(':') switch
    {
        [var name] => (name, null),
        [var name, var number] when int.TryParse(number, CultureInfo.InvariantCulture, out var count)
            && count > 0 => (name, count),
        _ => null,
    };

    private static string? ProblemOfBrokers(TestClusterOptions options)
    {
        if (options.Brokers is < 1 or > BrokersMax)
        {
            return $"a cluster has 1 to {BrokersMax} brokers, not {options.Brokers}.";
        }
        return options.FirstBrokerId is < 0 or > int.MaxValue - BrokersMax
            ? $"the first broker cannot have the id {options.FirstBrokerId}; use a small number from 0 up."
            : null;
    }

    private static string? ProblemOfTopics(IReadOnlyList<string> topics)
    {
        if (topics.FirstOrDefault(static it => TopicOf(it) is null) is { } wrong)
        {
            return $"the topic '{wrong}' must be NAME or NAME:PARTITIONS, such as orders:3.";
        }
        var counts = topics.Distinct().CountBy(static it => TopicOf(it)!.Value.Name);
        return counts.FirstOrDefault(static it => it.Value > 1).Key is { } twice
            ? $"the topic {twice} is given twice, with different partitions."
            : null;
    }

    private static string? ProblemOfPorts(TestClusterOptions options)
    {
        int[] all = [.. options.Ports, options.RegistryPort];
        if (options.Ports.Count > options.Brokers || all.Any(static it => it is < 0 or > IPEndPoint.MaxPort))
        {
            return $"a port is a number up to {IPEndPoint.MaxPort}, given at most once for each broker.";
        }
        return all.FirstOrDefault(port => all.Count(it => it == port) > 1 && port > 0) is > 0 and var twice
            ? $"the port {twice} is given twice."
            : null;
    }

    private static string? ProblemOfAccess(TestClusterOptions options)
    {
        if (options.Users.Count > 0 && options.Sasl is null)
        {
            return "users have an effect only with SASL; choose its mechanism too.";
        }
        foreach (var (name, password) in options.Users)
        {
            if (name is "" || password is "" || !name.All(IsPartOfName))
            {
                return $"the user '{name}' needs a password, and a name of letters, digits and . _ - $.";
            }
        }
        return options.ContainerHost is { } host
            && Uri.CheckHostName(host) is not (UriHostNameType.Dns or UriHostNameType.IPv4)
            ? $"the host for containers must be a name or an IPv4 address without a port, but is '{host}'."
            : null;

        // The name becomes part of a word in the JAAS configuration.
        static bool IsPartOfName(char letter) => char.IsLetterOrDigit(letter) || "._-$".Contains(letter);
    }
}
