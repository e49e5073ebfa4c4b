using System.Linq;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Debezium's ByLogicalTableRouter, which also renames schemas and extends keys.</summary>
internal sealed class LogicalTableRouter
{
    private readonly NameRewrite _topics;
    private readonly NameRewrite _origins;
    private readonly string _keyField;
    private readonly bool _extendsKeys;

    public LogicalTableRouter(ConnectSettings settings)
    {
        _topics = new NameRewrite(settings.Below("topic"));
        _origins = new NameRewrite(settings.Below("key.field"), (".*", "$0"));
        _keyField = settings.Text("key.field.name") ?? "__dbz__physicalTableIdentifier";
        _extendsKeys = settings.Flag("key.enforce.uniqueness", true);
        settings.OneOf("schema.name.adjustment.mode", "none");
        settings.Accept("logical.table.cache.size");
    }

    public ConnectRecord Apply(ConnectRecord record)
    {
        if (_topics.TryApply(record.Topic) is not [_, ..] topic)
        {
            return record;
        }
        var key = record.Key?.Renamed($"{topic}.Key");
        var origin = ConnectSchema.Text.Of(_origins.TryApply(record.Topic) ?? record.Topic);
        var envelope = record.Envelope?.Renamed($"{topic}.Envelope");
        envelope = envelope?.With(envelope.Fields.Select(one => one.Name is "before" or "after"
            ? (one.Name, one.Value.WithDefaults().Renamed($"{topic}.Value"))
            : one));
        return record with
        {
            Topic = topic,
            Key = _extendsKeys ? key?.With([.. key.Fields, (_keyField, origin)]) : key,
            Value = envelope ?? record.Value,
        };
    }
}
