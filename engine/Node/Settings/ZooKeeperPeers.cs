using System;

namespace Testbed.Node.Settings;

/// <summary>
/// Detects a broker of a cluster that relies on ZooKeeper. Without a quorum, each of those brokers would form
/// a cluster of its own, and clients would see different topics depending on the broker they reach.
/// </summary>
internal static class ZooKeeperPeers
{
    /// <summary>Returns an error message if the settings show other brokers; otherwise null.</summary>
    public static string? Problem(SettingValues values)
    {
        string[] signs =
        [
            "offsets.topic.replication.factor", "transaction.state.log.replication.factor",
            "default.replication.factor", "min.insync.replicas", "transaction.state.log.min.isr", "broker.id",
            "node.id",
        ];
        return Array.Find(signs, name => values.IsGiven(name) && values.Int(name) > 1) is { } sign
            ? $"zookeeper.connect: Testbed has no ZooKeeper, and {sign}={values.Text(sign)} suggests other "
                + "brokers, which this one would not find. Give all the same controller.quorum.voters. For a "
                + "single broker, replace zookeeper.connect by process.roles=broker,controller"
            : null;
    }
}
