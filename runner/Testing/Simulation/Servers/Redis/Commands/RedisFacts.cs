using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Answers INFO and CONFIG GET as a single server with the default settings would.</summary>
internal static class RedisFacts
{
    private static readonly Dictionary<string, string> Settings = new(StringComparer.OrdinalIgnoreCase)
    {
        ["databases"] = RedisWords.Of(RedisDatabase.Count),
        ["timeout"] = "0",
        ["replica-read-only"] = "yes",
        ["slave-read-only"] = "yes",
        ["maxmemory"] = "0",
        ["maxmemory-policy"] = "noeviction",
        ["notify-keyspace-events"] = "",
    };

    public static RespValue Configuration(string[] words) => new('%', null,
    [
        .. words.Skip(2).Distinct().SelectMany(static name => Settings.TryGetValue(name, out var value)
            ? RespValue.Strings(name, value).List
            : throw new RedisRefusalException(
                $"CONFIG GET {name}", $"It has only {string.Join(", ", Settings.Keys)}.")),
    ]);

    /// <summary>Leaves out the figures of memory and processor use, which differ between runs.</summary>
    public static RespValue Information(RedisStore store, string[] words, long nowMs, long startedAtMs)
    {
        var seconds = (nowMs - startedAtMs) / 1_000;
        var versions = store.Link.Demand("INFO", "server").Text!.Split("\r\n")
            .Where(static line => line.Split(':')[0] is "redis_version" or "valkey_version" or "server_name");
        (string Name, string[] Lines)[] sections =
        [
            ("Server",
            [
                .. versions, "redis_mode:standalone", $"server_time_usec:{nowMs * 1_000}",
                $"uptime_in_seconds:{seconds}", $"uptime_in_days:{seconds / 86_400}",
            ]),
            ("Memory", ["maxmemory:0", "maxmemory_policy:noeviction"]),
            ("Persistence", ["loading:0"]),
            ("Replication", ["role:master", "connected_slaves:0"]),
            ("Cluster", ["cluster_enabled:0"]),
            ("Keyspace", [.. Keyspace(store)]),
        ];
        var asked = words.Skip(1).Select(static word => word.ToUpperInvariant()).ToList();
        var isAll = asked.Count == 0 || asked.Exists(static one => one is "ALL" or "DEFAULT" or "EVERYTHING");
        var texts = sections
            .Where(section => isAll || asked.Contains(section.Name.ToUpperInvariant()))
            .Select(static one => string.Join("\r\n", [$"# {one.Name}", .. one.Lines, ""]));
        return new('=', "txt:" + string.Join("\r\n", texts));
    }

    private static IEnumerable<string> Keyspace(RedisStore store) =>
        from key in store.Keys
        group key by key.Database into keys
        orderby keys.Key
        let expiring = keys.Count(key => store.DeadlineOf(key) is not null)
        select $"db{keys.Key}:keys={keys.Count()},expires={expiring},avg_ttl=0";
}
