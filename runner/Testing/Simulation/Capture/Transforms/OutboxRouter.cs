using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Debezium's EventRouter, which turns each new row of an outbox table into its event.</summary>
internal sealed class OutboxRouter
{
    private const string Placements = "table.fields.additional.placement";

    private readonly List<(string Column, string Place, string Name)> _additions = [];
    private readonly NameRewrite _topics;
    private readonly JsonExpansion? _expansion;
    private readonly string _id;
    private readonly string _key;
    private readonly string _payload;
    private readonly string _route;
    private readonly string? _timestamp;
    private readonly bool _hasTombstones;
    private readonly bool _refusesUpdates;
    private readonly bool _needsAdditions;

    public OutboxRouter(ConnectSettings settings, bool hasOldNames)
    {
        var columns = settings.Below("table.field.event");
        _id = columns.Text("id") ?? "id";
        _key = columns.Text("key") ?? (hasOldNames ? columns.Text("payload.id") : null) ?? "aggregateid";
        _payload = columns.Text("payload") ?? "payload";
        _timestamp = columns.Text("timestamp");
        _route = settings.Text("route.by.field") ?? "aggregatetype";
        _topics =
            new(settings.Below("route.topic"), ("(?<routedByValue>.*)", "outbox.event.${routedByValue}"));
        _hasTombstones = settings.Flag("route.tombstone.on.empty.payload", false);
        _refusesUpdates = settings.OneOf("table.op.invalid.behavior", "warn", "error", "fatal") == "fatal";
        _needsAdditions = settings.Flag("table.fields.additional.error.on.missing", true);
        _needsAdditions &= settings.OneOf("table.field.additional.missing", "error", "ignore") == "error";
        _expansion = settings.Flag("table.expand.json.payload", false) ? new JsonExpansion(settings) : null;
        foreach (var parts in settings.List(Placements).Select(static one => one.Split(':')))
        {
            var place = parts.ElementAtOrDefault(1)?.ToLowerInvariant();
            _additions.Add(place is "header" or "envelope" or "partition"
                ? (parts[0], place, parts.ElementAtOrDefault(2) ?? parts[0])
                : throw settings.Refusal(Placements, "Give each column :header, :envelope or :partition."));
        }
        settings.OneOf("debezium.op.invalid.behavior", "warn", "error");
        settings.Refuse("table.field.event.schema.version|tracing.*");
    }

    public ConnectRecord? Apply(ConnectRecord record) => record.Operation switch
    {
        null => record.IsTombstone ? null : record,
        RowOperation.Update when _refusesUpdates => throw new ConnectorException(
            "A row of the outbox was updated, and table.op.invalid.behavior is fatal."),
        RowOperation.Update or RowOperation.Delete => null,
        RowOperation.Truncate => throw new ConnectorException(
            "EventRouter cannot handle a truncation. Add t to skipped.operations."),
        _ => Route(record, record.Envelope!["after"]),
    };

    private ConnectRecord Route(ConnectRecord record, ConnectValue row)
    {
        var payload = _expansion?.TryExpand(_payload, row[_payload]) ?? row[_payload];
        var isEmpty =
            payload.Content is null or string && string.IsNullOrWhiteSpace((string?)payload.Content);
        var route = row[_route].Content as string
            ?? throw new ConnectorException($"The column {_route} of route.by.field must have a text.");
        var added = _additions.Where(one => _needsAdditions || row.Find(one.Column) is not null)
            .ToLookup(static one => one.Place, one => (one.Name, Value: row[one.Column]));
        if (_additions.Exists(static one => one.Place == "envelope"))
        {
            var name = row.Schema.Name!.Insert(row.Schema.Name.LastIndexOf('.'), $".{route}");
            payload = ConnectValue.Struct(name, [("payload", payload.Validated()), .. added["envelope"]]);
        }
        return new(_topics.TryApply(route) ?? route, row[_key], isEmpty && _hasTombstones ? null : payload)
        {
            Headers = [.. record.Headers, ("id", row[_id]), .. added["header"]],
            TimestampMs = TimestampMs(row) ?? (long?)record.Envelope!["ts_ms"].Content,
            Partition = added["partition"].LastOrDefault().Value switch
            {
                null => null,
                { Schema.Type: "int32", Content: var number } => (long?)number,
                _ => throw new ConnectorException("The column for the partition must have the type integer."),
            },
        };
    }

    private long? TimestampMs(ConnectValue row) => _timestamp is null ? null : row[_timestamp] switch
    {
        { Schema.Name: "io.debezium.time.Timestamp", Content: var ms } => (long?)ms,
        { Schema.Name: "io.debezium.time.MicroTimestamp", Content: var micros } => (long?)micros / 1_000,
        _ => throw new ConnectorException($"The column {_timestamp} of table.field.event.timestamp must be a "
            + "timestamp without time zone, and time.precision.mode must be adaptive."),
    };
}
