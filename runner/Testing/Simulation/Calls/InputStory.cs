using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Recording;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>The story of a run, with the ways of the inputs that a failed assertion names.</summary>
internal sealed class InputStory
{
    private const int FirstCallsMax = 4;    // of each way
    private const int LastCallsMax = 3;

    private readonly RunStory _story;

    public InputStory(RunJournal journal, StoryEnd end)
    {
        _story = new RunStory(journal.Entries, journal.Followed, end);
        var ways = journal.FollowedInputs.Select(input => input.WayThrough(journal))
            .SelectMany(static way => way.Take(FirstCallsMax).Union(way.TakeLast(LastCallsMax)))
            .ToList();
        var told = _story.Lines.SkipLast(1).ToList();

        // Without a fault or a followed record, the story only has the last calls of the run.
        if (ways.Count > 0 && journal.Followed is []
            && !told.Exists(static one => one.Kind is EntryKind.Fault or EntryKind.Hold or EntryKind.End))
        {
            told = [.. told.TakeLast(LastCallsMax)];
        }
        Lines = [.. told.Union(ways).OrderBy(static one => one.Number), _story.Lines[^1]];
    }

    public IReadOnlyList<JournalEntry> Lines { get; }

    /// <inheritdoc cref="RunStory.Tell"/>
    public ToldRun Tell(SortedDictionary<int, string> names)
    {
        var numbers = Lines.Select(static one => one.Number).ToHashSet();
        var whole = _story.Tell(names);
        return whole with
        {
            Lines = [.. whole.Lines.Select(line => line with { IsInStory = numbers.Contains(line.Number) })],
        };
    }
}
