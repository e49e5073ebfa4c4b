using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Settings;

namespace Testbed.Testing;

/// <summary>Builds the server.properties of a test cluster's broker.</summary>
internal static class TestSettings
{
    private const int ReplicasMax = 3;
    private const string Host = PortReservation.Host;

    /// <summary>Short waits and small internal topics. A test may replace these values.</summary>
    private static readonly KeyValuePair<string, string>[] Defaults =
    [
        new("group.initial.rebalance.delay.ms", "0"),
        new("group.min.session.timeout.ms", "100"),
        new("group.consumer.min.heartbeat.interval.ms", "100"),
        new("group.consumer.heartbeat.interval.ms", "100"),
        new("group.consumer.assignment.interval.ms", "0"),
        new("offsets.topic.num.partitions", "1"),
        new("transaction.state.log.num.partitions", "1"),
        new("share.coordinator.state.topic.num.partitions", "1"),
        new("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"),
        new("broker.heartbeat.interval.ms", "200"),
        new("broker.session.timeout.ms", "3000"),
        new("replica.lag.time.max.ms", "3000"),
        new("controller.quorum.election.timeout.ms", "100"),
        new("controller.quorum.election.backoff.max.ms", "100"),
        new("log.cleaner.backoff.ms", "500"),
        new("log.retention.ms", "-1"),    // test data often has old timestamps
        new("log.retention.check.interval.ms", "500"),

        // Without fetch sessions each Fetch request names its topics, so that rules can match them.
        new("max.incremental.fetch.session.cache.slots", "0"),
    ];

    /// <summary>
    /// Without a given factor, two brokers would wait for a third before their first group.
    /// </summary>
    private static readonly string[] ReplicationFactors =
    [
        "default.replication.factor", "offsets.topic.replication.factor",
        "transaction.state.log.replication.factor",
    ];

    /// <exception cref="TestClusterException">A given setting is invalid, unknown or reserved.</exception>
    public static NodeSettings Of(
        TestBroker broker,
        IReadOnlyList<TestBroker> controllers,
        int brokerCount,
        IReadOnlyDictionary<string, string>? given)
    {
        var own = Own(broker, controllers);
        var all = new Dictionary<string, string>(Defaults.Concat(own), StringComparer.Ordinal);
        Array.ForEach(ReplicationFactors, name => all[name] = $"{Math.Min(brokerCount, ReplicasMax)}");
        foreach (var (name, value) in given ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            all[name] = own.ContainsKey(name)
                || name is "log.dir" or "broker.id" or "schema.registry.listener"
                ? throw new TestClusterException($"The test cluster sets {name} itself; remove the setting.")
                : !BrokerSettingTable.Table.TryGet(name, out _)
                    && name is not ("super.users" or "allow.everyone.if.no.acl.found")
                    ? throw new TestClusterException($"{name} is not a broker setting; check its spelling.")
                    : value;
        }
        var reading = NodeSettingsReader.Read([.. all], Host);
        return reading.Settings ?? throw new TestClusterException(string.Join(' ', reading.Errors));
    }

    /// <summary>Clients reach a broker through its proxy, and other brokers reach it directly.</summary>
    private static Dictionary<string, string> Own(TestBroker broker, IReadOnlyList<TestBroker> controllers)
    {
        var peers = $"BROKER://{Host}:{broker.PeerPort}";
        var controller = controllers.Contains(broker) ? $",CONTROLLER://{Host}:{broker.ControllerPort}" : "";
        var voters = controllers.Select(static one => $"{one.Id}@{Host}:{one.ControllerPort}");
        return new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["node.id"] = $"{broker.Id}",
            ["cluster.id"] = $"test-cluster-{controllers[0].ClientPort}",
            ["log.dirs"] = broker.Directory,
            ["process.roles"] = controller.Length > 0 ? "broker,controller" : "broker",
            ["listeners"] = $"PLAINTEXT://{Host}:0,{peers}{controller}",
            ["advertised.listeners"] = $"PLAINTEXT://{Host}:{broker.ClientPort},{peers}",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "BROKER",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = string.Join(',', voters),
        };
    }
}
