using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Finds the first input that was lost, repeated or overtaken.</summary>
internal sealed class DeliveryCheck<TInput, TResult>(
    SimulatedCluster cluster, List<TInput> inputs, List<TResult> results, Func<TInput, TResult> resultOf)
{
    private readonly ILookup<TResult, int> _inputsByResult =
        Enumerable.Range(0, inputs.Count).ToLookup(index => resultOf(inputs[index]));

    private readonly ILookup<TResult, int> _positions =
        Enumerable.Range(0, results.Count).ToLookup(position => results[position]);

    public void CheckCounts(bool allowsRepeats)
    {
        var strangers = results.FindAll(result => !_inputsByResult.Contains(result));
        var stranger = strangers is [var first, ..] ? $"The result {Show(first)} belongs to no input." : "";
        foreach (var same in _inputsByResult)
        {
            var (expected, count) = (same.Count(), _positions[same.Key].Count());
            if (count < expected && strangers.Exists(result => Show(result) == Show(same.Key)))
            {
                throw new DeliveryException($"Two values {Show(same.Key)} look the same, but Equals tells "
                    + "them apart. Compare their ids, or records without lists.");
            }
            if (count < expected || (count > expected && !allowsRepeats))
            {
                var fate = count > expected ? "was repeated"
                    : PlacesOf(same.Last()).Exists(place => GroupLag.Waits(cluster.Scenario, place))
                        ? "is still due, because its group has stopped before it"
                    : "was lost";
                var words = $"The input {Follow(same.Last())} {fate}: "
                    + $"the result {Show(same.Key)} occurs {CallWords.Count(count, "time")}, not {expected}.";
                throw new DeliveryException($"{words} {stranger}".TrimEnd(), isLoss: count < expected)
                {
                    IsRepeat = count > expected,
                };
            }
        }
        if (strangers.Count > 0)
        {
            throw new DeliveryException(stranger);
        }
    }

    /// <summary>Call after <see cref="CheckCounts"/>.</summary>
    public void CheckOrder<TKey>(Func<TInput, TKey> keyOf)
    {
        if (_inputsByResult.FirstOrDefault(static same => same.Skip(1).Any()) is { } shared)
        {
            throw new DeliveryException($"Several inputs have the result {Show(shared.Key)}, so their order "
                + "cannot be told. Use Distinct<T> inputs, and results that differ.");
        }
        foreach (var ofKey in _inputsByResult.GroupBy(same => keyOf(inputs[same.Single()])))
        {
            foreach (var (earlier, later) in ofKey.Zip(ofKey.Skip(1)))
            {
                if (_positions[later.Key].First() < _positions[earlier.Key].First())
                {
                    throw new DeliveryException($"The input {Follow(later.Single())} has overtaken "
                        + $"{Follow(earlier.Single())}, although both have the key {Show(ofKey.Key)}.");
                }
            }
        }
    }

    private static string Show(object? value) => ScenarioInputs.Show(value);

    private List<string> PlacesOf(int index)
    {
        var shown = Show(inputs[index]);
        var records = cluster.Machine.Inputs.Where(fed => Show(fed.Value) == shown);
        return [.. records.Select(static fed => fed.Place).OfType<string>()];
    }

    /// <summary>Names an input, and lets the story follow its records and calls.</summary>
    private string Follow(int index)
    {
        var shown = Show(inputs[index]);
        var places = PlacesOf(index);
        cluster.Scenario.Journal.Followed.AddRange(places is [] ? PlacesWith(shown.Trim('"')) : places);
        var texts = inputs.ConvertAll(input => $"{Show(resultOf(input))} {Show(input)}");
        cluster.Scenario.Journal.FollowedInputs.Add(new FollowedInput(index, texts));
        return places.Count > 0 ? $"{shown} at {CallWords.Some(places)}" : shown;
    }

    /// <summary>
    /// Returns the last records that show the value, or whose calls do. A service or a connector may have
    /// written them. A short value could be in any record, so it must be the whole content.
    /// </summary>
    private IEnumerable<string> PlacesWith(string value)
    {
        const int TellingLengthMin = 6;
        var word = $@"(?<![\w-]){Regex.Escape(value)}(?![\w-])";
        return cluster.Scenario.Journal.Entries
            .Where(one => one.Cause is { } record && (record.Content == value || Mentions(one)))
            .Select(static one => one.Cause!.Place)
            .Distinct()
            .TakeLast(2);

        bool Mentions(JournalEntry entry) => value.Length >= TellingLengthMin
            && Regex.IsMatch(entry.Text, word, RegexOptions.None, Regex.InfiniteMatchTimeout);
    }
}

/// <summary>One of the <see cref="DeliveryAssertions"/> has failed.</summary>
internal sealed class DeliveryException(string message, bool isLoss = false)
    : InvalidOperationException(message)
{
    /// <summary>Whether an input lacks its result.</summary>
    public bool IsLoss => isLoss;

    /// <summary>Whether an input has too many results.</summary>
    public bool IsRepeat { get; init; }
}
