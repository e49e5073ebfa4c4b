using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The single message transforms of a connector, with their predicates.</summary>
internal sealed class TransformChain
{
    private const string OfConnect = "org.apache.kafka.connect.transforms.";
    private const string OfDebezium = "io.debezium.transforms.";

    private readonly List<Func<ConnectRecord, ConnectRecord?>> _steps = [];

    public TransformChain(ConnectSettings settings, bool hasOldNames)
    {
        var predicates = settings.List("predicates").Distinct()
            .ToDictionary(static name => name, name => PredicateOf(settings.Below($"predicates.{name}")));
        foreach (var own in settings.List("transforms").Select(name => settings.Below($"transforms.{name}")))
        {
            var step = StepOf(own, hasOldNames);
            if (own.Text("predicate") is not { } name)
            {
                _steps.Add(step);
                continue;
            }
            var holds = predicates.GetValueOrDefault(name)
                ?? throw own.Refusal("predicate", "Add that name to the setting predicates.");
            var isNegated = own.Flag("negate", false);
            _steps.Add(record => holds(record) != isNegated ? step(record) : record);
        }

        // Each transform has read or refused all settings that its original knows.
        settings.Ignore("transforms.*|predicates.*");
    }

    /// <summary>Returns null if a transform drops the record.</summary>
    public ConnectRecord? Apply(ConnectRecord record) => _steps.Aggregate(
        (ConnectRecord?)record, static (current, step) => current is null ? null : step(current));

    private static Func<ConnectRecord, ConnectRecord?> StepOf(ConnectSettings own, bool hasOldNames) =>
        own.Need("type") switch
        {
            $"{OfDebezium}outbox.EventRouter" => new OutboxRouter(own, hasOldNames).Apply,
            $"{OfDebezium}ExtractNewRecordState" => new NewRecordState(own, hasOldNames).Apply,
            $"{OfDebezium}ByLogicalTableRouter" => new LogicalTableRouter(own).Apply,
            $"{OfConnect}RegexRouter" when new NameRewrite(own) is var rewrite =>
                record => record with { Topic = rewrite.TryApply(record.Topic) ?? record.Topic },
            $"{OfConnect}ExtractField$Key" when Extractor(own, own.Need("field")) is var extract =>
                record => record with { Key = extract(record.Key) },
            $"{OfConnect}ExtractField$Value" when Extractor(own, own.Need("field")) is var extract =>
                record => record with { Value = extract(record.Value) },
            $"{OfConnect}ValueToKey" => ValueToKey(own),
            $"{OfConnect}HeaderFrom$Value" => HeadersFromValue(own),
            $"{OfConnect}Filter" => static _ => null,
            _ => throw own.Refusal("type", "Testbed has built only EventRouter, ExtractNewRecordState, "
                + "ByLogicalTableRouter, RegexRouter, ExtractField, ValueToKey, "
                + "HeaderFrom$Value and Filter."),
        };

    private static Predicate<ConnectRecord> PredicateOf(ConnectSettings own) => own.Need("type") switch
    {
        $"{OfConnect}predicates.TopicNameMatches"
            when own.Pattern("pattern", own.Need("pattern")) is var topic =>
            record => topic.IsMatch(record.Topic),
        $"{OfConnect}predicates.HasHeaderKey" when own.Need("name") is var name =>
            record => record.Headers.Any(one => one.Name == name),
        $"{OfConnect}predicates.RecordIsTombstone" => static record => record.IsTombstone,
        _ => throw own.Refusal("type", "Testbed has built only the three predicates of Kafka Connect."),
    };

    private static Func<ConnectValue?, ConnectValue?> Extractor(ConnectSettings own, string field)
    {
        own.OneOf("field.syntax.version", "V1");
        var usesDefaults = own.Flag("replace.null.with.default", true);
        return value => usesDefaults ? value?[field] : value?.Find(field) ?? value?[field];
    }

    private static Func<ConnectRecord, ConnectRecord?> HeadersFromValue(ConnectSettings own)
    {
        var (fields, names) = (own.List("fields"), own.List("headers"));
        if (fields is [] || fields.Length != names.Length)
        {
            throw own.Refusal("headers", "Give one header for each entry of the setting fields.");
        }
        own.Need("operation");
        var moved = own.OneOf("operation", "move", "copy") == "move" ? fields : [];
        var usesDefaults = own.Flag("replace.null.with.default", true);
        return record =>
        {
            if (record is not { IsTombstone: false, Value: { } value })
            {
                throw new ConnectorException("HeaderFrom has got a tombstone. Drop those before it.");
            }
            var row = usesDefaults ? value.WithDefaults() : value;
            return record with
            {
                Headers = [.. record.Headers, .. names.Zip(fields.Select(one => row.Find(one) ?? row[one]))],
                Value = moved is [] ? value : row.With(row.Fields.Where(one => !moved.Contains(one.Name))),
            };
        };
    }

    private static Func<ConnectRecord, ConnectRecord?> ValueToKey(ConnectSettings own)
    {
        var fields = own.Need("fields").Split(',', StringSplitOptions.TrimEntries)
            .Select(name => (Name: name, Of: Extractor(own, name)))
            .ToList();
        return record => record.IsTombstone
            ? throw new ConnectorException("ValueToKey has got a tombstone. Drop those before it.")
            : record with
            {
                Key = ConnectValue.Struct(null, fields.Select(one => (one.Name, one.Of(record.Value)!))),
            };
    }
}
