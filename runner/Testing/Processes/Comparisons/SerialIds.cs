using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Processes.Comparisons;

/// <summary>
/// Recognizes ids that a database counts up. They are equal in all runs without faults, but a failed or
/// repeated insert skips a value.
/// </summary>
/// <remarks>
/// If the inputs are the orders 1, 2 and 3, the ids 1, 2 and 3 may also be copies of those numbers, which
/// must never change. A run without order 1 settles that: a counter still begins with 1, and a copy with 2.
/// Such a run is needed only once an id has differed.
/// </remarks>
/// <param name="baseline">The results of one topic in a run without faults.</param>
/// <param name="fields">What counts in a record.</param>
/// <param name="links">The inputs.</param>
internal sealed class SerialIds(List<ComparedRecord> baseline, IgnoredFields fields, InputLinks links)
{
    /// <summary>The topic's results in runs without faults that have left out some inputs.</summary>
    public IEnumerable<(IReadOnlyList<int> Skipped, List<ComparedRecord> Results)> Partial { get; init; } =
        [];

    /// <summary>The field with the serial id, unless it may still prove to be a copy; or null.</summary>
    public string? SurePath => Paths.FirstOrDefault(it => IsCounter(it) && UntriedOf(it) is []);

    /// <summary>The fields that count up, if the other fields tell the records apart.</summary>
    private IEnumerable<string> Paths => baseline.Take(1).SelectMany(fields.Kept).Select(static it => it.Path)
        .Where(it => !fields.IsExact(it) && IsSerial(it) && DifferWithout(it));

    /// <summary>
    /// Gives each record the serial id that it has without faults, unless two different records share an id.
    /// </summary>
    public List<ComparedRecord> Restore(List<ComparedRecord> actual) =>
        Paths.FirstOrDefault(IsCounter) is { } path ? Restore(actual, path) : actual;

    /// <summary>
    /// Returns the inputs that a further run must leave out before these ids can be judged; or none.
    /// </summary>
    public IReadOnlyList<int> InputsToSkip(List<ComparedRecord> actual) => Paths
        .Where(it => !Restore(actual, it).Select(fields.IdentityOf)
            .SequenceEqual(actual.Select(fields.IdentityOf)))
        .Select(UntriedOf)
        .FirstOrDefault(static it => it.Count > 0, []);

    private static int? ValueOf(ComparedRecord record, string path)
    {
        var text = record.Fields.FirstOrDefault(it => it.Path == path).Value?.Trim('"');
        return int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private List<ComparedRecord> Restore(List<ComparedRecord> actual, string path)
    {
        var originals = baseline.ToLookup(RestOf);
        var isShared = actual.GroupBy(it => ValueOf(it, path)).Any(it => it.DistinctBy(RestOf).Skip(1).Any());
        return isShared
            ? actual
            : actual.ConvertAll(it => it.With(originals[RestOf(it)].FirstOrDefault(it).Fields));

        string RestOf(ComparedRecord record) => fields.IdentityWithout(record, [path]);
    }

    private bool IsSerial(string path)
    {
        var name = ResultFields.NameOf(path);
        var isId = name is "column1" or "seq" or "sequence" || name.EndsWith("id", StringComparison.Ordinal);
        var numbers = baseline.Select(it => ValueOf(it, path)).OfType<int>().Distinct().ToList();
        return isId
            && numbers.Count == baseline.Count
            && (long)numbers.Max() - numbers.Min() < baseline.Count;
    }

    private bool DifferWithout(string path)
    {
        var rests = baseline.Select(record => fields.IdentityWithout(record, [path])).ToHashSet();
        return rests.Count == baseline.Count && !rests.Contains("");
    }

    /// <summary>If no further run has results, the inputs' names and numbers decide.</summary>
    private bool IsCounter(string path) => TrialOf(SourcesOfFirst(path)) is [_, ..] rest
        ? rest.Exists(it => ValueOf(it, path) == FirstOf(path))
        : !links.HasName(path) && !links.AreCopiedNumbers(TextsOf(path));

    private List<int> UntriedOf(string path) =>
        SourcesOfFirst(path) is var sources && TrialOf(sources) is null ? sources : [];

    private List<ComparedRecord>? TrialOf(List<int> skipped) =>
        Partial.LastOrDefault(run => run.Skipped.Order().SequenceEqual(skipped)).Results;

    /// <summary>Returns the inputs from which the lowest id may be copied.</summary>
    private List<int> SourcesOfFirst(string path) =>
        links.FieldWith(TextsOf(path))?[FirstOf(path)].Distinct().Order().ToList() ?? [];

    private int FirstOf(string path) => baseline.Min(it => ValueOf(it, path))!.Value;

    private IEnumerable<string> TextsOf(string path) => baseline.Select(it => $"{ValueOf(it, path)}");
}
