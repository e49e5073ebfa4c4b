using System.Collections.Immutable;

namespace Testbed.Node.Settings;

/// <summary>
/// The node settings that Testbed implements. The others in <see cref="BrokerSettingTable"/> are validated
/// but have no effect yet.
/// </summary>
internal static class EffectiveSettings
{
    private static ImmutableArray<string> Names { get; } =
    [
        "node.id", "broker.id", "listeners", "advertised.listeners", "listener.security.protocol.map",
        "log.dirs", "log.dir", "num.partitions", "default.replication.factor", "auto.create.topics.enable",
        "delete.topic.enable", "broker.rack", "replica.selector.class",
        "socket.request.max.bytes", "connections.max.idle.ms", "fetch.max.bytes", "process.roles",
        "max.incremental.fetch.session.cache.slots",
        "controller.listener.names", "inter.broker.listener.name", "controller.quorum.voters",
        "controller.quorum.bootstrap.servers",
        "controller.quorum.election.timeout.ms", "controller.quorum.fetch.timeout.ms",
        "controller.quorum.election.backoff.max.ms", "controller.quorum.retry.backoff.ms",
        "controller.quorum.request.timeout.ms", "broker.heartbeat.interval.ms", "broker.session.timeout.ms",
        "unclean.leader.election.enable", "auto.leader.rebalance.enable",
        "leader.imbalance.check.interval.seconds",
        "metadata.log.max.record.bytes.between.snapshots", "metadata.log.max.snapshot.interval.ms",
        BrokerSettingTable.ClusterId, BrokerSettingTable.LogDurability, BrokerSettingTable.SocketTransport,
        BrokerSettingTable.NetworkShards, BrokerSettingTable.ShardPlacement,
        BrokerSettingTable.HttpListener, BrokerSettingTable.HttpHosts, BrokerSettingTable.HttpConsole,
        BrokerSettingTable.LoggingLevel, BrokerSettingTable.LoggingFormat, "telemetry.max.bytes",
        "compression.type", "compression.gzip.level", "compression.lz4.level", "compression.zstd.level",
        "log.index.interval.bytes", "message.max.bytes", "min.insync.replicas",
        "log.message.timestamp.after.max.ms", "log.message.timestamp.before.max.ms",
        "log.message.timestamp.type", "log.segment.bytes", "log.cleanup.policy",
        "log.cleaner.backoff.ms", "log.cleaner.dedupe.buffer.size", "log.cleaner.delete.retention.ms",
        "log.cleaner.enable", "log.cleaner.io.max.bytes.per.second", "log.cleaner.max.compaction.lag.ms",
        "log.cleaner.min.cleanable.ratio", "log.cleaner.min.compaction.lag.ms",
        "log.flush.interval.messages", "log.flush.interval.ms", "log.flush.scheduler.interval.ms",
        "log.flush.offset.checkpoint.interval.ms", "log.flush.start.offset.checkpoint.interval.ms",
        "log.index.size.max.bytes", "log.preallocate", "log.retention.bytes",
        "log.retention.check.interval.ms", "log.retention.hours", "log.retention.minutes",
        "log.retention.ms", "log.roll.hours", "log.roll.jitter.hours", "log.roll.jitter.ms", "log.roll.ms",
        "log.segment.delete.delay.ms", "producer.id.expiration.ms",
        "replica.high.watermark.checkpoint.interval.ms", "replica.fetch.backoff.ms",
        "replica.fetch.max.bytes", "replica.fetch.min.bytes", "replica.fetch.response.max.bytes",
        "replica.fetch.wait.max.ms", "replica.lag.time.max.ms", "replica.socket.timeout.ms",
        "group.consumer.assignment.interval.ms", "group.consumer.assignors",
        "group.consumer.heartbeat.interval.ms", "group.consumer.max.assignment.interval.ms",
        "group.consumer.max.heartbeat.interval.ms", "group.consumer.max.session.timeout.ms",
        "group.consumer.max.size", "group.consumer.migration.policy",
        "group.consumer.min.assignment.interval.ms", "group.consumer.min.heartbeat.interval.ms",
        "group.consumer.min.session.timeout.ms", "group.consumer.session.timeout.ms",
        "group.coordinator.rebalance.protocols",
        "group.initial.rebalance.delay.ms", "group.max.session.timeout.ms", "group.max.size",
        "group.min.session.timeout.ms", "offset.metadata.max.bytes", "offsets.commit.timeout.ms",
        "offsets.retention.check.interval.ms",
        "offsets.retention.minutes", "offsets.topic.num.partitions", "offsets.topic.replication.factor",
        "offsets.topic.segment.bytes", "max.request.partition.size.limit",
        "follower.replication.throttled.rate", "leader.replication.throttled.rate",
        "replica.alter.log.dirs.io.max.bytes.per.second",
        "add.partitions.to.txn.retry.backoff.max.ms", "add.partitions.to.txn.retry.backoff.ms",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms", "transaction.max.timeout.ms",
        "transaction.partition.verification.enable",
        "transaction.remove.expired.transaction.cleanup.interval.ms", "transaction.state.log.min.isr",
        "transaction.state.log.num.partitions", "transaction.state.log.replication.factor",
        "transaction.state.log.segment.bytes", "transactional.id.expiration.ms",
        "authorizer.class.name", BrokerSettingTable.AuthorizerLog, "security.inter.broker.protocol",
        "sasl.mechanism.inter.broker.protocol", "sasl.mechanism.controller.protocol",
        "delegation.token.secret.key", "delegation.token.expiry.time.ms", "delegation.token.max.lifetime.ms",
        "quota.window.num", "quota.window.size.seconds", "controller.quota.window.num",
        "controller.quota.window.size.seconds", "max.connections.per.ip", "max.connections.per.ip.overrides",
        "queued.max.request.bytes",
    ];

    /// <summary>The settings that may also have the prefix listener.name.NAME.</summary>
    private static ImmutableArray<string> OfListeners { get; } =
    [
        "ssl.keystore.type", "ssl.keystore.location", "ssl.keystore.password", "ssl.key.password",
        "ssl.keystore.key", "ssl.keystore.certificate.chain",
        "ssl.truststore.type", "ssl.truststore.location",
        "ssl.truststore.password", "ssl.truststore.certificates", "ssl.client.auth", "ssl.enabled.protocols",
        "ssl.cipher.suites", "ssl.endpoint.identification.algorithm", "ssl.principal.mapping.rules",
        "ssl.allow.dn.changes",
        "ssl.allow.san.changes",
        "sasl.enabled.mechanisms", "sasl.jaas.config", "sasl.server.max.receive.size",
        "sasl.server.callback.handler.class", "sasl.login.callback.handler.class",
        "sasl.oauthbearer.jwks.endpoint.url", "sasl.oauthbearer.jwks.endpoint.refresh.ms",
        "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "sasl.login.retry.backoff.ms",
        "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "sasl.login.retry.backoff.max.ms",
        "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.expected.issuer",
        "sasl.oauthbearer.sub.claim.name", "sasl.oauthbearer.clock.skew.seconds",
        "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.client.credentials.client.id",
        "sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.scope",
        "connections.max.reauth.ms", "connection.failed.authentication.delay.ms", "max.connections",
        "max.connection.creation.rate",
    ];

    public static bool Has(string name) => Names.Contains(name) || HasForListener(name);

    public static bool HasForListener(string name) => OfListeners.Contains(name);
}
