using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Plans;

/// <summary>
/// A client that produces, fetches and looks up offsets without a client library, in all API versions.
/// </summary>
internal sealed record RawRecordsPlan : ClientPlan
{
    /// <summary>Longest pause between two bursts of Produce requests, and between two reads.</summary>
    public long PauseMsMax { get; init; } = 300;

    public static IEnumerable<string> Problems(Plan plan) =>
        from client in plan.Clients.OfType<RawRecordsPlan>()
        let configs = plan.Topics.FirstOrDefault(topic => topic.Name == client.Topic)?.Configs
        where client.PauseMsMax < 1
            || configs?.GetValueOrDefault("retention.ms") != "-1"
            || configs.GetValueOrDefault("retention.bytes", "-1") != "-1"
            || plan.Clients.Any(other => other.Topic == client.Topic
                && other is not (RawRecordsPlan or MoverPlan or ReassignerPlan or ReconfigurerPlan))
        select $"clients: {client.Id} needs a pauseMsMax of at least 1, and a topic with retention.ms -1 and "
            + "no retention.bytes. Only raw-records, movers, reassigners and reconfigurers may use it.";
}
