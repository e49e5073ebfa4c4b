using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A connector's checked configuration. Each setting is read, harmless, or refused.</summary>
internal sealed class ConnectorSetup
{
    /// <summary>These concern connections, buffers, logs, metrics or other kinds of connectors.</summary>
    private const string Harmless =
        "tasks.max|database.hostname|database.port|database.user|database.password|database.ssl*"
        + "|database.tcpKeepAlive|database.query.timeout.ms|database.server.id|database.history*"
        + "|database.server.name|schema.history.*|include.schema.changes|slot.failover"
        + "|slot.max.retries|slot.retry.delay.ms|status.update.interval.ms|max.queue.size*"
        + "|snapshot.fetch.size|snapshot.lock.timeout.ms|snapshot.locking.mode|incremental.snapshot.*"
        + "|schema.refresh.mode|topic.cache.size|custom.metric.tags|errors.log.*|errors.retry.*"
        + "|internal.*.converter*|hstore.handling.mode|config.action.reload|internal.advanced.metrics.enable";

    /// <summary>A PostgreSQL source connector does not read these.</summary>
    private const string Unknown = "*.whitelist|*.blacklist|database.include.list|errors.deadletterqueue.*"
        + "|offset.flush.*|offset.storage*|topic.creation.enable|schemas.enable|auto.create.topics.enable"
        + "|bootstrap.servers|topics|database.allowPublicKeyRetrieval|_*|//*";

    /// <summary>Only the default of these is built.</summary>
    private static readonly (string Name, string Value)[] Fixed =
    [
        ("errors.max.retries", "-1"),
        ("event.processing.failure.handling.mode", "fail"),
        ("exactly.once.support", "requested"),
        ("extended.headers.enabled", "false"),
        ("field.name.adjustment.mode", "none"),
        ("flush.lsn.source", "true"),
        ("include.schema.comments", "false"),
        ("money.fraction.digits", "2"),
        ("provide.transaction.metadata", "false"),
        ("publish.via.partition.root", "false"),
        ("sanitize.field.names", "false"),
        ("slot.drop.on.stop", "false"),
        ("snapshot.max.threads", "1"),
        ("topic.naming.strategy", "io.debezium.schema.SchemaTopicNamingStrategy"),
        ("xmin.fetch.interval.ms", "0"),
    ];

    private static readonly Regex ValidSlotName = Regexes.Of(@"\A[a-z0-9_]{1,63}\z");

    private readonly ConnectSettings _settings;

    public ConnectorSetup(string jsonOrPath, IEnumerable<string> workerSettings)
    {
        var settings = _settings = ConnectSettings.OfConnector(jsonOrPath);
        var worker = ConnectSettings.OfWorker(workerSettings);
        settings.OneOf(
            "connector.class", "io.debezium.connector.postgresql.PostgresConnector", "PostgresConnector");
        Name = settings.Raw("name");
        SlotName = ReadSlotName(settings);
        var hasOldNames = settings.Text("topic.prefix") is null;
        var prefix = settings.Text(hasOldNames ? "database.server.name" : "topic.prefix");
        Tables = new TableFilter(settings, hasOldNames);
        Plugin = new PluginRules(settings);
        Events = new ChangeEvents(settings, Tables, prefix ?? throw settings.Missing("topic.prefix"));
        Transforms = new TransformChain(settings, hasOldNames);
        Converters = new RecordConverters(settings, worker);
        Output = new ConnectorOutput(settings, worker);
        SnapshotMode = settings.OneOf(
            "snapshot.mode",
            "initial", "never", "no_data", "always", "when_needed", "initial_only", "exported");
        SkipsErrors = settings.OneOf("errors.tolerance", "none", "all") == "all";
        StartDelayMs = settings.Number("snapshot.delay.ms", 0);
        PollMs = settings.Number("poll.interval.ms", 500, least: 1);
        BatchSize = settings.Number("max.batch.size", 2_048, least: 1);
        HeartbeatMs = settings.Number("heartbeat.interval.ms", 0);
        ReconnectMs = settings.Number("retriable.restart.connector.wait.ms", 10_000, least: 1);
        FlushMs = worker.Number("offset.flush.interval.ms", 60_000);
        Array.ForEach(Fixed, one => settings.OneOf(one.Name, one.Value));
        settings.Accept($"{Harmless}|database.dbname");
        settings.Ignore(Unknown);
        settings.Refuse("*");
        worker.Accept("bootstrap.servers|group.id|*.storage.*|plugin.path|rest.*|offset.flush.timeout.ms");
        worker.Refuse("*");
        Notes = settings.Ignored.Concat(worker.Ignored).ToList() is [_, ..] names
            ? [$"Warning: {Name ?? "The connector"} ignores {CallWords.List(names)}, as Debezium does."]
            : [];
    }

    public string? Name { get; }

    /// <summary>May have placeholders.</summary>
    public string SlotName { get; }

    /// <summary>False for a connector that only takes a snapshot, and so needs no slot.</summary>
    public bool Streams => SnapshotMode != "initial_only";

    /// <summary>Lines for the summary of a pass.</summary>
    public IReadOnlyList<string> Notes { get; }

    public TableFilter Tables { get; }

    public PluginRules Plugin { get; }

    public ChangeEvents Events { get; }

    public TransformChain Transforms { get; }

    public RecordConverters Converters { get; }

    public ConnectorOutput Output { get; }

    public string SnapshotMode { get; }

    public bool SkipsErrors { get; }

    public int StartDelayMs { get; }

    public int PollMs { get; }

    public int BatchSize { get; }

    /// <summary>0 for no heartbeats.</summary>
    public int HeartbeatMs { get; }

    public int ReconnectMs { get; }

    /// <summary>The interval at which the worker saves the connector's offset.</summary>
    public int FlushMs { get; }

    /// <summary>Returns the database to capture.</summary>
    /// <param name="declared">The name that UsePostgres has got, which may be none.</param>
    public string DatabaseFor(string declared)
    {
        const string Setting = "database.dbname";
        if (declared == PostgresDatabases.Any)
        {
            return _settings.Need(Setting);
        }
        return _settings.Raw(Setting) is { } own && own != declared && !own.Contains('$')
            ? throw _settings.Refusal(Setting, $"UsePostgres has named the database {declared}.")
            : declared;
    }

    private static string ReadSlotName(ConnectSettings settings)
    {
        var name = settings.Raw("slot.name") ?? "debezium";
        return name.Contains("${") || ValidSlotName.IsMatch(name)
            ? name
            : throw settings.Refusal(
                "slot.name", "Debezium takes only up to 63 lower-case letters, digits and underscores.");
    }
}
