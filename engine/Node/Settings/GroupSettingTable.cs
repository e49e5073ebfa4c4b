using System.Collections.Generic;

namespace Testbed.Node.Settings;

/// <summary>The settings that can be overridden per group (KIP-848, KIP-932, KIP-1071).</summary>
public static class GroupSettingTable
{
    private const string Rows = """
        consumer.assignment.interval.ms    int    dynamic 1000 0..
        consumer.heartbeat.interval.ms     int    dynamic 5000 1..
        consumer.session.timeout.ms        int    dynamic 45000 1..
        share.assignment.interval.ms       int    dynamic 1000 0..
        share.auto.offset.reset            string dynamic latest
        share.delivery.count.limit         int    dynamic 5 2..
        share.heartbeat.interval.ms        int    dynamic 5000 1..
        share.isolation.level              string dynamic read_uncommitted read_committed|read_uncommitted
        share.partition.max.record.locks   int    dynamic 2000 100..
        share.record.lock.duration.ms      int    dynamic 30000 1000..
        share.renew.acknowledge.enable     boolean dynamic true
        share.session.timeout.ms           int    dynamic 45000 1..
        streams.assignment.interval.ms     int    dynamic 1000 0..
        streams.heartbeat.interval.ms      int    dynamic 5000 1..
        streams.initial.rebalance.delay.ms int    dynamic 3000 0..
        streams.num.standby.replicas       int    dynamic 0 0..
        streams.session.timeout.ms         int    dynamic 45000 1..
        """;

    public static SettingTable Table { get; } = new(Rows);

    /// <summary>
    /// Returns the broker setting that supplies a group setting's default; empty if there is none.
    /// </summary>
    internal static IReadOnlyList<SettingSynonym> SynonymsOf(string groupSetting) =>
        BrokerSettingTable.Table.TryGet($"group.{groupSetting}", out var definition)
            ? [new SettingSynonym(definition.Name, 1)]
            : [];
}
