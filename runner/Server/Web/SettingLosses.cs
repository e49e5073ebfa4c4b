using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations.Sessions;

namespace Testbed.Server.Web;

/// <summary>Tells which records a changed setting would delete.</summary>
/// <param name="call">The request.</param>
/// <param name="session">Its user's session.</param>
/// <param name="topic">Null for a setting of brokers, which applies to all topics without their own.</param>
/// <param name="settings">The present settings of the topic or broker.</param>
internal sealed class SettingLosses(
    WebCall call, ClientSession session, TopicDescription? topic, IReadOnlyList<DescribedConfig> settings)
{
    private string Where => topic is null ? "each topic without a value of its own" : topic.Name;

    /// <summary>Returns null if the change deletes nothing. A missing value may be any.</summary>
    public async Task<string?> Of(string name, DescribedConfigSynonym? before, DescribedConfigSynonym? next)
    {
        var isLower = next is null || LimitOf(next) < LimitOf(before);
        var deletes = topic is null || Own("cleanup.policy")?.Value?.Contains("delete") != false;
        var compacts = topic is null || Own("cleanup.policy")?.Value?.Contains("compact") != false;
        return name.Replace("log.cleaner.", "").Replace("log.", "") switch
        {
            "cleanup.policy" when Gains("delete") =>
                await OlderThan(LimitOf(Own("retention.ms"))) + (Gains("compact") ? $". {Compaction}" : ""),
            "cleanup.policy" when Gains("compact") => Compaction,
            "retention.ms" when isLower && deletes => await OlderThan(LimitOf(next)),
            "retention.bytes" when isLower && deletes =>
                $"The oldest records of {Where} are deleted, until each partition has about {next?.Value} "
                    + "bytes",
            "delete.retention.ms" when isLower && compacts =>
                $"The tombstones of {Where} are deleted earlier, so a slow consumer may miss them",
            "min.compaction.lag.ms" when isLower && compacts => Compaction,
            "remote.storage.enable" when Is(before, "true") && !Is(next, "true") =>
                $"The records of {Where} that are only in the object store are deleted",
            "unclean.leader.election.enable" when Is(next, "true") && !Is(before, "true") =>
                $"A replica of {Where} that lacks records may become the leader. Those records are then "
                    + "deleted",
            _ => null,
        };

        bool Gains(string policy) => Has(next, policy) != false && Has(before, policy) != true;
    }

    private string Compaction => $"In {Where}, each record is deleted that a later one with its key replaces";

    private static bool? Has(DescribedConfigSynonym? policy, string part) =>
        policy?.Value?.Contains(part, StringComparison.OrdinalIgnoreCase);

    private static bool Is(DescribedConfigSynonym? setting, string value) =>
        value.Equals(setting?.Value?.Trim(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns milliseconds or bytes. A negative value means no limit.</summary>
    private static decimal LimitOf(DescribedConfigSynonym? setting) =>
        !long.TryParse(setting?.Value, CultureInfo.InvariantCulture, out var number)
            || number < 0 ? long.MaxValue
        : setting.Value.Name.EndsWith(".hours", StringComparison.Ordinal) ? number * 3_600_000m
        : setting.Value.Name.EndsWith(".minutes", StringComparison.Ordinal) ? number * 60_000m
        : number;

    private DescribedConfigSynonym? Own(string name) =>
        settings.FirstOrDefault(it => it.Name == name) is { } found ? new(name, found.Value, found.Source)
            : null;

    private async Task<string> OlderThan(decimal ageMs)
    {
        var sinceMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - ageMs;
        if (topic is null || sinceMs < 0)
        {
            return $"The records of {Where} are deleted when they pass its retention time or size";
        }
        var offsets = new BrokerOffsets(call, session);
        var starts = await offsets.OfLeaders([topic], OffsetFinder.Earliest);
        var kept = await offsets.OfLeaders([topic], (long)sinceMs);
        var ends = await offsets.OfLeaders([topic], OffsetFinder.Latest);
        var count =
            BrokerOffsets.Total(topic.Partitions.Select(it => new TopicPartition(topic.Name, it.Index))
            .Select(it =>
                (kept.GetValueOrDefault(it) is not < 0 and var first ? first : ends.GetValueOrDefault(it))
                - starts.GetValueOrDefault(it)));
        return $"The records of {Where} from before "
            + $"{DateTimeOffset.FromUnixTimeMilliseconds((long)sinceMs):u} are "
            + $"deleted{(count is null ? "" : $", which are now up to {count:N0}")}. Later ones follow at "
            + "that age";
    }
}
