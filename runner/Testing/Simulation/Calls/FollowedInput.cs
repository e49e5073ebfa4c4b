using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// An input that a failed assertion names. Finds the calls that have carried it, through HTTP, databases,
/// fakes and Kafka. A short id such as 1 could be in any call, so it counts only in a field that mostly has
/// the ids of inputs.
/// </summary>
/// <param name="index">The index of the input.</param>
/// <param name="texts">For each input, the text of its result and its own text.</param>
internal sealed class FollowedInput(int index, IReadOnlyList<string> texts)
{
    private const int TellingLengthMin = 6;
    private const int RepeatsMax = 3;    // a field that has one word more often has a constant
    private const int StepsPerRequestMax = 3;

    /// <summary>Returns the entries of those calls in their order.</summary>
    public List<JournalEntry> WayThrough(RunJournal journal)
    {
        var ids = Ids().ToList();
        var fields = journal.Values.Where(static call => !call.Entry.IsIdlePoll)
            .SelectMany(static call => call.Fields().Select(one => new Use(call, one.Field, one.Word)))
            .GroupBy(static use => use.Field);
        var calls = fields.SelectMany(field => ids.SelectMany(id => CallsWith(id, [.. field]))).Distinct();
        return
        [
            .. calls.SelectMany(call => StepsOf(call, journal).Prepend(call.Entry))
                .Distinct()
                .OrderBy(static entry => entry.Number),
        ];
    }

    private static IEnumerable<CallValues> CallsWith(Id id, List<Use> field)
    {
        var own = field.FindAll(use => use.Word == id.Word);
        if (own.Count == 0 || id.Word.Length >= TellingLengthMin)
        {
            return own.Select(static use => use.Call);
        }
        var words = field.Select(static use => use.Word).ToHashSet();
        var knownCount = words.Count(id.OfAllInputs.Contains);
        var hasIds = 2 * knownCount > words.Count && (knownCount > 1 || own.Count <= RepeatsMax);
        return hasIds ? own.Select(static use => use.Call) : [];
    }

    /// <summary>
    /// Returns the calls with which a service has answered a request, because some show no values. They end
    /// where other work of that service begins.
    /// </summary>
    private static IEnumerable<JournalEntry> StepsOf(CallValues request, RunJournal journal) =>
        !request.IsServed ? [] : journal.Values
            .SkipWhile(call => call != request)
            .Skip(1)
            .TakeWhile(call => call.Entry.Number <= (request.LastNumber ?? int.MaxValue))
            .Where(call => call.Entry.Node == request.Entry.Node)
            .TakeWhile(static call => !call.IsServed && call.Entry.Kind != EntryKind.Read)
            .Take(request.LastNumber is null ? 1 : StepsPerRequestMax)
            .Select(static call => call.Entry);

    /// <summary>Returns the words of this input that no other input has at the same position.</summary>
    private IEnumerable<Id> Ids()
    {
        var own = CallValues.WordsOf(texts[index]);
        var others = texts.Where(text => text != texts[index]).Select(CallValues.WordsOf).ToList();
        for (var at = 0; at < own.Length; at++)
        {
            var words = others.Select(other => other.ElementAtOrDefault(at) ?? "").ToHashSet();
            if (words.Add(own[at]))
            {
                yield return new Id(own[at], words);
            }
        }
    }

    private sealed record Id(string Word, HashSet<string> OfAllInputs);

    private sealed record Use(CallValues Call, string Field, string Word);
}
