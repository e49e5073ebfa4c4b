using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Debezium's ExtractNewRecordState, which replaces the envelope with the row.</summary>
internal sealed class NewRecordState
{
    private const string Handling = "delete.tombstone.handling.mode";

    private readonly List<AddedField> _fields;
    private readonly List<AddedField> _headers;
    private readonly string? _topicField;
    private readonly string _deletes;
    private readonly bool _keepsTombstones;
    private readonly bool _usesDefaults;

    public NewRecordState(ConnectSettings settings, bool hasOldNames)
    {
        (_fields, _headers) = (AddedField.Of(settings, "add.fields"), AddedField.Of(settings, "add.headers"));
        _topicField = settings.Text("route.by.field");
        _usesDefaults = settings.Flag("replace.null.with.default", true);
        if (settings.Text(Handling) is null)
        {
            _deletes = settings.OneOf("delete.handling.mode", "drop", "rewrite", "none");
            _keepsTombstones = !settings.Flag("drop.tombstones", true);
        }
        else
        {
            _deletes = settings.OneOf(
                Handling, "drop", "tombstone", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone");
            _keepsTombstones = _deletes == "rewrite-with-tombstone";
        }
        settings.Refuse(hasOldNames ? "drop.fields.*|add.source.fields|operation.header" : "drop.fields.*");
    }

    public ConnectRecord? Apply(ConnectRecord record)
    {
        if (record.IsTombstone)
        {
            var marks = _headers.Where(static one => one.Path is ["op"])
                .Select(static one => (one.Name, ConnectSchema.Text.Of("d")));
            return _keepsTombstones ? record with { Headers = [.. record.Headers, .. marks] } : null;
        }
        if (record.Envelope is not { } envelope)
        {
            return record;
        }
        var isDelete = record.Operation == RowOperation.Delete;
        if (record.Operation == RowOperation.Truncate || (isDelete && _deletes == "drop"))
        {
            return null;
        }
        var row = envelope[isDelete ? "before" : "after"];
        if (_deletes is "rewrite" or "rewrite-with-tombstone")
        {
            var mark = ConnectSchema.Text.Optional().Of(isDelete ? "true" : "false");
            row = row.With([.. (_usesDefaults ? row.WithDefaults() : row).Fields, ("__deleted", mark)]);
        }
        return record with
        {
            Topic = _topicField is not null && row[_topicField].Content is string { Length: > 0 } topic
                ? topic
                : record.Topic,
            Headers = [.. record.Headers, .. ValuesOf(_headers, envelope)],
            Value = (isDelete, _deletes) switch
            {
                (true, "delete-to-tombstone") => null,
                (true, "none" or "tombstone") => envelope["after"],
                _ => row.With([.. row.Fields, .. ValuesOf(_fields, envelope)]),
            },
        };
    }

    /// <summary>Debezium leaves out a field that the envelope lacks.</summary>
    private static IEnumerable<(string, ConnectValue)> ValuesOf(
        List<AddedField> fields, ConnectValue envelope) =>
        from field in fields
        let value = field.Path is [var part, var name]
            ? envelope[part].Find(name) ?? envelope.Find(name)
            : envelope.Find(field.Path[0]) ?? envelope["source"].Find(field.Path[0])
                ?? envelope["transaction"].Find(field.Path[0])
        where value is not null
        select (field.Name, value with { Schema = value.Schema.Optional() with { Default = null } });

    private sealed record AddedField(string[] Path, string Name)
    {
        /// <summary>Reads entries such as "op", "source.ts_ms" and "table:origin".</summary>
        public static List<AddedField> Of(ConnectSettings settings, string name)
        {
            var prefix = settings.Raw($"{name}.prefix") ?? "__";
            return
            [
                .. settings.List(name).Select(static one => one.Split(':')).Select(parts => new AddedField(
                    parts[0].Split('.'),
                    prefix + (parts is [_, var alias] ? alias : parts[0].Replace('.', '_')))),
            ];
        }
    }
}
