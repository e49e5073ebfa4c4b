using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Schemas;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Comparisons;

/// <summary>Compares two runs without faults, and learns from them what may vary.</summary>
internal sealed class BaselineComparison
{
    private readonly RunOutput _first;
    private readonly RunOutput _second;
    private readonly InputLinks _links;
    private ResultRules _rules;

    private BaselineComparison(ResultRules rules, RunOutput first, RunOutput second)
    {
        _rules = rules;
        _first = first;
        _second = second;
        _links = new(first.Inputs);
    }

    /// <summary>Returns the rules with all that the runs teach, and how the runs still differ then.</summary>
    public static (ResultRules Rules, BaselineDifference? Difference) Of(
        ResultRules rules, RunOutput first, RunOutput second)
    {
        // The runs may differ only in values that a server no longer holds.
        var all = Compare(rules, first, second);
        if (all.Difference is null || first.Results.All(static it => it.Change is null))
        {
            return all;
        }
        var lasting = Compare(rules, StoredValues.Lasting(first), StoredValues.Lasting(second));
        return lasting.Difference is null ? lasting : all;
    }

    private static (ResultRules Rules, BaselineDifference? Difference) Compare(
        ResultRules rules, RunOutput first, RunOutput second)
    {
        var comparison = new BaselineComparison(rules, first, second);
        var topics = first.Results.Concat(second.Results).Select(static it => it.Topic).Distinct().ToList();
        var differences = topics.ConvertAll(comparison.Learn).OfType<BaselineDifference>();
        var difference = differences.MinBy(static it => it.Kind);
        var learned = comparison._rules.LearnLabels(first).LearnLabels(second);
        if (difference is null && new ExpectedOutput(learned, first).Compare(second) is { } finding)
        {
            var description = $"two runs without faults differ. {finding.Description}";

            // The second run feeds its inputs one by one, so its last values are more likely right.
            difference = finding is { Kind: FindingKind.LastValue, Expected.Change: not null }
                ? new(DifferenceKind.Loss, description, IsFirstShorter: true)
                : new(DifferenceKind.Unclear, description);
        }
        return (learned, difference);
    }

    private BaselineDifference? Learn(string topic)
    {
        var (one, other) = (RecordsOf(_first), RecordsOf(_second));
        if (!_rules.CountsLastValues(one))
        {
            _rules = _rules with { Batches = _rules.Batches.Learn(topic, one, other, _links) };
        }
        var (ours, theirs) = (_rules.Counted(_first, topic), _rules.Counted(_second, topic));
        if (ours.Count == theirs.Count && !AnswerOtherInputs(ours, theirs))
        {
            _rules = _rules with { Fields = _rules.Fields.Learn(topic, ours, theirs, _links) };
            return Unexplained(topic);
        }
        return Classify(topic, ours, theirs);

        List<ComparedRecord> RecordsOf(RunOutput run) => [.. run.Results.Where(it => it.Topic == topic)];
    }

    /// <summary>Shows one record that differs by more than noise, with its value in each run.</summary>
    private BaselineDifference? Unexplained(string topic)
    {
        var ours = _rules.Counted(_first, topic);
        var theirs = new SerialIds(ours, _rules.Fields, _links).Restore(_rules.Counted(_second, topic));
        if (_rules.Except(ours, theirs) is not [var one, ..]
            || _rules.Except(theirs, ours) is not [_, ..] candidates)
        {
            return null;
        }
        var own = _rules.Fields.Kept(one).ToList();
        var other = candidates.MaxBy(record => _rules.Fields.Kept(record).Intersect(own).Count())!;
        var otherFields = _rules.Fields.Kept(other).ToList();

        // Records with the same fields differ in the order of an array.
        var path = own.Except(otherFields).Concat(otherFields.Except(own))
            .Concat(own.Where((field, index) => field != otherFields.ElementAtOrDefault(index)))
            .Select(static field => field.Path)
            .FirstOrDefault(FramedPart.Value);
        var shown = _rules.LearnLabels(_first).Labels.Show(one);
        var (ourValue, theirValue) = ValuePair.Of(path, one, other);
        var advice = ourValue.Contains("0x", StringComparison.Ordinal)
            ? $"Decode binary records with --bare-schema, or add --ignore {path}."
            : $"If it is harmless, add --ignore {path}.";
        var why = _rules.Fields.IsExact(path)
            ? "--exact names that field."
            : "That is no time, id, host or duration, so it may be a bug, such as a race between threads. "
                + advice;
        return new(
            DifferenceKind.Unclear,
            $"two runs without faults differ in {path} of {topic}: {ourValue} in one, and {theirValue} "
                + $"in the other. The record is {shown}. {why}");
    }

    /// <summary>Equally many results can still mean that each run has lost other inputs.</summary>
    private bool AnswerOtherInputs(List<ComparedRecord> ours, List<ComparedRecord> theirs) =>
        !_rules.CountsLastValues(ours)
        && SourcesOf(ours).Count == ours.Count
        && SourcesOf(theirs).Count == theirs.Count
        && !SourcesOf(ours).SetEquals(SourcesOf(theirs));

    private HashSet<int> SourcesOf(List<ComparedRecord> records) =>
        [.. records.Select(it => _links.SureSourceOf(_rules.Fields.Kept(it))).OfType<int>()];

    private bool AreDistinct(List<ComparedRecord> records) =>
        records.DistinctBy(_rules.Fields.IdentityOf).Count() == records.Count;

    private BaselineDifference Classify(string topic, List<ComparedRecord> ours, List<ComparedRecord> theirs)
    {
        var isFirstShorter = ours.Count <= theirs.Count;
        var fewer = isFirstShorter ? ours : theirs;
        var more = isFirstShorter ? theirs : ours;
        var endsAlike = EndAlike(fewer, more);
        _rules = _rules with { Fields = _rules.Fields.LearnFromPart(topic, fewer, more, _links) };
        var counted = _rules.CountsLastValues(more) ? "keys" : "records";
        var words = $"two runs without faults wrote {ours.Count} and {theirs.Count} {counted} to {topic}.";
        var missing = _rules.Except(more, fewer);
        if (missing is [] && fewer.Count > 1 && AreDistinct(fewer))
        {
            return new(DifferenceKind.Repeats, words, isFirstShorter);
        }
        var namesInputs = SourcesOf(more).Count * 2 > more.Count;
        if ((_first.HasStateStore || (endsAlike && !namesInputs)) && counted != "keys")
        {
            const string Merges = "The service seems to merge the updates of a key. If only the last value "
                + "of each key counts, add --expect last-per-key.";
            return new(DifferenceKind.Unclear, $"{words} {Merges}");
        }
        var isOnePerInput = more.Count * 2 > _first.Inputs.Count && AreDistinct(more);
        if (missing.Count > 0 && (namesInputs || isOnePerInput))
        {
            return new(DifferenceKind.Loss, words, isFirstShorter);
        }
        var example = _rules.Labels.Show(missing.FirstOrDefault(more[^1]));
        var advice = SourcesOf(more).Count > 0
            ? "If a record holds several results, name their array with --split."
            : "If a timer writes them and they are no results, name the other topics with --compare.";
        return new(DifferenceKind.Unclear, $"{words} One run lacks {example}. {advice}");
    }

    /// <summary>
    /// Whether the runs have the same keys, and a field that changes within a run ends alike for each.
    /// </summary>
    private bool EndAlike(List<ComparedRecord> fewer, List<ComparedRecord> more)
    {
        var ours = _rules.LastPerKey(fewer).ToDictionary(_rules.Fields.KeyOf);
        var theirs = more.ToLookup(_rules.Fields.KeyOf);
        return !ours.ContainsKey("") && ours.Count == theirs.Count && theirs.All(EndsAlike);

        bool EndsAlike(IGrouping<string, ComparedRecord> updates)
        {
            var changed = updates.Last().Fields.Except(updates.First().Fields).ToList();
            return ours.TryGetValue(updates.Key, out var last)
                && (changed is [] || changed.Exists(last.Fields.Contains));
        }
    }
}

/// <summary>How two runs without faults differ.</summary>
/// <param name="Kind">The meaning of the difference.</param>
/// <param name="Description">The difference for the user.</param>
/// <param name="IsFirstShorter">For a loss or repeats, whether the first run has fewer records.</param>
internal sealed record BaselineDifference(
    DifferenceKind Kind, string Description, bool IsFirstShorter = false);

/// <summary>The gravest comes first.</summary>
internal enum DifferenceKind
{
    Loss,

    /// <summary>The runs cannot be compared.</summary>
    Unclear,

    /// <summary>The longer output only repeats records.</summary>
    Repeats,
}
