using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Makes the records with Debezium's envelope.</summary>
internal sealed class ChangeEvents
{
    /// <summary>The release of Debezium whose formats and defaults apply.</summary>
    private const string Version = "3.0.8.Final";

    private static readonly Regex NotInTopics = Regexes.Of("[^A-Za-z0-9._-]");
    private static readonly ConnectSchema Text = ConnectSchema.Text;
    private static readonly ConnectSchema Long = ConnectSchema.Long;
    private static readonly ConnectSchema Number = Long.Optional();

    private static readonly ConnectSchema SnapshotMark = (Text.Optional() with { Default = "false" }).Named(
        "io.debezium.data.Enum",
        ("allowed", "true,first,first_in_data_collection,last_in_data_collection,last,false,incremental"));

    private static readonly ConnectSchema Transaction = ConnectSchema
        .Struct(null, ("id", Text), ("total_order", Long), ("data_collection_order", Long))
        .Named("event.block")
        .Optional();

    private readonly List<(Regex Table, Regex Column)> _customKeys = [];
    private readonly ColumnFormats _formats;
    private readonly TableFilter _tables;
    private readonly string _prefix;
    private readonly string _delimiter;
    private readonly string _heartbeatPrefix;
    private readonly bool _hasTombstones;
    private readonly bool _skipsUnchanged;
    private readonly bool _hasAvroNames;

    public ChangeEvents(ConnectSettings settings, TableFilter tables, string prefix)
    {
        const string Keys = "message.key.columns";
        (_formats, _tables, _prefix) = (new ColumnFormats(settings), tables, prefix);
        _delimiter = settings.Text("topic.delimiter") ?? ".";
        _heartbeatPrefix = settings.Text("topic.heartbeat.prefix") ?? settings.Text("heartbeat.topics.prefix")
            ?? "__debezium-heartbeat";
        _hasTombstones = settings.Flag("tombstones.on.delete", true);
        _skipsUnchanged = settings.Flag("skip.messages.without.change", false);
        _hasAvroNames = settings.OneOf("schema.name.adjustment.mode", "none", "avro") == "avro";
        foreach (var entry in settings.List(Keys, ';'))
        {
            if (entry.Split(':') is not [var table, var columns])
            {
                throw settings.Refusal(Keys, "Write each entry as schema.table:column,column.");
            }
            _customKeys.AddRange(columns.Split(',').Select(column => (Pattern(table), Pattern(column))));
        }

        Regex Pattern(string text) => settings.Pattern(Keys, text.Trim(), RegexOptions.IgnoreCase);
    }

    public ConnectRecord Heartbeat(long nowMs)
    {
        const string Family = "io.debezium.connector.common.";
        var key = ConnectSchema.Struct(null, ("serverName", Text)).Named($"{Family}ServerNameKey");
        var value = ConnectSchema.Struct(null, ("ts_ms", Long)).Named($"{Family}Heartbeat");
        var topic = _heartbeatPrefix + _delimiter + _prefix;
        return new(topic, key.Of(new object[] { _prefix }), value.Of(new object[] { nowMs }));
    }

    /// <summary>An update of the key becomes a delete and an insert.</summary>
    public List<ConnectRecord> Of(RowChange change, string database, long nowMicroseconds)
    {
        var table = change.Table;
        var topic = NotInTopics.Replace(string.Join(_delimiter, _prefix, table.Schema, table.Name), "_");
        var name = _hasAvroNames ? topic.Replace('-', '_') : topic;
        var shown = table.Columns.Where(one => _tables.HasColumn($"{table.FullName}.{one.Name}")).ToList();
        var keys = KeyOf(table);
        var newRow = change.New
            ?.Select(value => value.IsOmitted ? Find(change.Old, value.Column) ?? value : value)
            .ToList();
        var (before, after) = (Value(change.Old), Value(newRow));
        var (oldKey, newKey) = (Key(change.Old), Key(newRow));
        return change.Operation switch
        {
            RowOperation.Delete when change.Old is null => [],
            RowOperation.Delete => WithTombstone(Record(RowOperation.Delete)),
            RowOperation.Update when _skipsUnchanged && before.HasContentOf(after) => [],
            RowOperation.Update when oldKey?.HasContentOf(newKey!) == false =>
            [
                .. WithTombstone(Record(RowOperation.Delete, ("__debezium.newkey", newKey!))),
                Record(RowOperation.Insert, ("__debezium.oldkey", oldKey)),
            ],
            _ => [Record(change.Operation)],
        };

        ConnectValue? Key(IReadOnlyList<DecodedValue>? row) =>
            row is null || keys is [] ? null : Row($"{name}.Key", keys, row);

        ConnectValue Value(IReadOnlyList<DecodedValue>? row)
        {
            var (schema, content) = Row($"{name}.Value", shown, row);
            return schema.Optional().Of(row is null ? null : content);
        }

        ConnectRecord Record(RowOperation operation, params (string, ConnectValue)[] headers)
        {
            var (schema, content) = ConnectValue.Struct(
                $"{name}.Envelope",
                ("before", operation == RowOperation.Insert ? before.Schema.Of(null) : before),
                ("after", operation == RowOperation.Delete ? after.Schema.Of(null) : after),
                ("source", Source(change, database)),
                ("transaction", Transaction.Of(null)),
                ("op", Text.Of($"{(char)operation}")),
                ("ts_ms", Number.Of(nowMicroseconds / 1_000)),
                ("ts_us", Number.Of(nowMicroseconds)),
                ("ts_ns", Number.Of(nowMicroseconds * 1_000)));
            var key = operation == RowOperation.Delete ? oldKey : newKey;
            return new(topic, key, new(schema with { Version = 2 }, content)) { Headers = headers };
        }
    }

    private static DecodedValue? Find(IReadOnlyList<DecodedValue>? row, string column) =>
        row?.FirstOrDefault(one => one.Column == column);

    private List<ConnectRecord> WithTombstone(ConnectRecord delete) =>
        _hasTombstones ? [delete, delete with { Value = null }] : [delete];

    private List<ColumnShape> KeyOf(TableShape table)
    {
        var custom = _customKeys.Where(key => key.Table.IsMatch(table.FullName))
            .SelectMany(key => table.Columns.Where(one => key.Column.IsMatch(one.Name)))
            .Distinct()
            .ToList();
        return custom is []
            ? [.. table.Columns.Where(static one => one.KeyIndex >= 0).OrderBy(static one => one.KeyIndex)]
            : custom;
    }

    private ConnectValue Row(string name, List<ColumnShape> columns, IReadOnlyList<DecodedValue>? row) =>
        ConnectValue.Struct(
            name,
            from column in columns
            let value = _formats.ValueOf(column, Find(row, column.Name))
            where value is not null
            select (column.Name, value));

    private ConnectValue Source(RowChange change, string database)
    {
        var (lsn, lastCommit, transaction, microseconds) = change.Place;
        var sequence = lastCommit is null ? $"[null,\"{lsn}\"]" : $"[\"{lastCommit}\",\"{lsn}\"]";
        return ConnectValue.Struct(
            "io.debezium.connector.postgresql.Source",
            ("version", Text.Of(Version)),
            ("connector", Text.Of("postgresql")),
            ("name", Text.Of(_prefix)),
            ("ts_ms", Long.Of(microseconds / 1_000)),
            ("snapshot", SnapshotMark.Of(change.SnapshotMark)),
            ("db", Text.Of(database)),
            ("sequence", Text.Optional().Of(sequence)),
            ("ts_us", Number.Of(microseconds)),
            ("ts_ns", Number.Of(microseconds * 1_000)),
            ("schema", Text.Of(change.Table.Schema)),
            ("table", Text.Of(change.Table.Name)),
            ("txId", Number.Of(transaction)),
            ("lsn", Number.Of(lsn)),
            ("xmin", Number.Of(null)));
    }
}
