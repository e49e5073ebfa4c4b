using System;
using System.Collections.Generic;
using System.IO;

namespace Testbed.Runner;

/// <summary>Lets a link with the name of one of Kafka's scripts run the matching command.</summary>
internal static class KafkaNames
{
    /// <summary>The arguments that each name puts before its own.</summary>
    public static SortedDictionary<string, string[]> Commands { get; } = new(StringComparer.Ordinal)
    {
        ["kafka-acls"] = ["acls"],
        ["kafka-cluster"] = [],
        ["kafka-configs"] = ["configs"],
        ["kafka-console-consumer"] = ["consume"],
        ["kafka-console-producer"] = ["produce"],
        ["kafka-consumer-groups"] = ["groups"],
        ["kafka-consumer-perf-test"] = ["perf", "consume"],
        ["kafka-delegation-tokens"] = ["delegation-tokens"],
        ["kafka-delete-records"] = ["delete-records"],
        ["kafka-features"] = ["features"],
        ["kafka-leader-election"] = ["leader-election"],
        ["kafka-log-dirs"] = ["log-dirs"],
        ["kafka-metadata-quorum"] = ["quorum"],
        ["kafka-producer-perf-test"] = ["perf", "produce"],
        ["kafka-reassign-partitions"] = ["reassign-partitions"],
        ["kafka-server-start"] = ["start", "--config"],
        ["kafka-storage"] = [],
        ["kafka-topics"] = ["topics"],
        ["kafka-transactions"] = ["transactions"],
    };

    /// <summary>
    /// Prepends the command for the name under which this process was started. The runtime resolves links,
    /// so only the kernel still knows that name.
    /// </summary>
    public static string[] Expand(string[] args)
    {
        const string Arguments = "/proc/self/cmdline";
        var name = File.Exists(Arguments) ? File.ReadAllText(Arguments).Split('\0')[0] : "";
        var command = Commands.GetValueOrDefault(Path.GetFileNameWithoutExtension(name), []);
        return command is [.. var start, "--config"] && args is [['-', ..], ..]
            ? [.. start, .. args]    // a flag such as --help is no settings file
            : [.. command, .. args];
    }
}
