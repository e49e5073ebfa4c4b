using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Comparisons;

/// <summary>Shows a record so that a reader can tell it from the other records of its topic.</summary>
/// <remarks>
/// A message has room for the start of a record, and real events all begin alike. So the few fields that
/// tell the records apart are learned, and are added where the start does not show them:
/// <c>{"specversion":"1.0","type":"order.placed"... with order 700003</c>.
/// </remarks>
internal sealed record RecordLabels
{
    private const int FieldsMax = 3;
    private const int ValueLengthMax = 40;
    private const int CommonEndLength = 6;
    private const string Cut = "...";

    private ImmutableDictionary<string, List<Label>> ByTopic { get; init; } = [];

    /// <summary>Learns the labels of a topic, unless more records have already shown them.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="records">The fields of each record, without those that have noise.</param>
    public RecordLabels Learn(string topic, IEnumerable<IEnumerable<ComparedField>> records)
    {
        if (ByTopic.ContainsKey(topic))
        {
            return this;
        }
        var rows = records.Select(ValuesOf).ToList();
        var paths = rows.SelectMany(static row => row.Keys).Distinct().ToList();
        var chosen = new List<string>();
        while (chosen.Count < FieldsMax && paths.Count > 0)
        {
            var best = paths.OrderByDescending(path => DistinctCount(rows, [.. chosen, path]))
                .ThenByDescending(IsId)
                .ThenBy(path => rows.Max(row => row.GetValueOrDefault(path, "").Length) > ValueLengthMax)
                .ThenByDescending(path => rows.Min(row => row.GetValueOrDefault(path, "").Length))
                .First();
            if (DistinctCount(rows, [.. chosen, best]) == DistinctCount(rows, chosen))
            {
                break;
            }
            chosen.Add(best);
        }
        var labels = chosen.ConvertAll(path => new Label(path, CommonLengthOf(rows, path)));
        return labels is [] ? this : this with { ByTopic = ByTopic.Add(topic, labels) };
    }

    public string Show(ComparedRecord record) => record.Shown + AdditionTo(record);

    /// <summary>
    /// Returns " with order 700003", or nothing if the record's start tells it from others.
    /// </summary>
    public string AdditionTo(ComparedRecord record)
    {
        var hidden =
            from label in LabelsOf(record)
            from field in record.Fields.Where(field => field.Path == label.Path).Take(1)
            where !IsShown(record, field)
            select $"{FieldNames.LastPartOf(field.Path)} {Shorten(field.Value, label.CommonLength)}";
        return hidden.ToList() is [_, ..] added ? $" with {CallWords.List(added)}" : "";
    }

    private static Dictionary<string, string> ValuesOf(IEnumerable<ComparedField> fields) => fields
        .Where(static field => !SecretNames.IsSecret(field.Path))
        .DistinctBy(static field => field.Path)
        .ToDictionary(static field => field.Path, static field => field.Value);

    private static int DistinctCount(List<Dictionary<string, string>> rows, List<string> paths) =>
        rows.DistinctBy(row => string.Join('\n', paths.Select(row.GetValueOrDefault))).Count();

    private static bool IsId(string path) =>
        ComparedRecord.IsOfKey(path) || ResultFields.NameOf(path).EndsWith("id", StringComparison.Ordinal);

    private static int CommonLengthOf(List<Dictionary<string, string>> rows, string path)
    {
        var values = rows.Select(row => row.GetValueOrDefault(path)).OfType<string>().ToList();
        return values.Min(value => value.AsSpan().CommonPrefixLength(values[0]));
    }

    private static string Shorten(string value, int commonLength)
    {
        var start = Math.Min(commonLength, value.Length) - CommonEndLength;
        var rest = value.Length > ValueLengthMax && start > 0 ? Cut + value[start..] : value;
        return CallWords.Short(rest, ValueLengthMax);
    }

    private static bool IsShown(ComparedRecord record, ComparedField field)
    {
        if (ComparedRecord.IsWithin(field.Path, "header") || ComparedRecord.IsWithin(field.Path, "query"))
        {
            return false;
        }
        var cutAt = record.Shown.IndexOf(Cut, StringComparison.Ordinal);
        if (cutAt < 0)
        {
            return true;
        }
        if (ComparedRecord.IsOfKey(field.Path))
        {
            return record.Shown.Contains(field.Value.Trim('"'), StringComparison.Ordinal);
        }

        // A short value may stand in the start by chance, so it must follow its name, and must be whole.
        var start = record.Shown[..Math.Max(cutAt - 1, 0)].Replace(": ", ":", StringComparison.Ordinal);
        return start.Contains(
            $"\"{FieldNames.LastPartOf(field.Path)}\":{field.Value}", StringComparison.Ordinal);
    }

    /// <summary>A topic with one known record borrows the labels of others, by their names.</summary>
    private IEnumerable<Label> LabelsOf(ComparedRecord record)
    {
        if (ByTopic.TryGetValue(record.Topic, out var own))
        {
            return own;
        }
        var names = ByTopic.Values.SelectMany(static labels => labels)
            .Select(static label => ResultFields.NameOf(label.Path))
            .ToHashSet();
        return record.Fields.Where(field => names.Contains(ResultFields.NameOf(field.Path)))
            .Select(static field => new Label(field.Path, CommonLength: 0))
            .Distinct()
            .Take(FieldsMax);
    }

    /// <param name="Path">A field that tells records apart.</param>
    /// <param name="CommonLength">The length of the start that all its values share.</param>
    private sealed record Label(string Path, int CommonLength);
}
