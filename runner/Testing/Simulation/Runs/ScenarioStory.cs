using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Recording;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Makes the story of a simulated run.</summary>
internal static class ScenarioStory
{
    private const int PlacesMax = 4;

    public static IReadOnlyList<JournalEntry> LinesOf(ScenarioRun run) =>
        run.Protocol?.Story.Lines() ?? Of(run).Lines;

    public static InputStory Of(ScenarioRun run)
    {
        var violation = run.World.Violation;
        var remark = violation?.Promise.Id == ScenarioPromises.TestPasses ? Missed(run.Journal) : "";
        return new(run.Journal, new(run.World.Now, violation is not null, remark));
    }

    public static ToldRun Tell(ScenarioRun run) => run.Protocol is { } protocol
        ? protocol.Story.Tell(
            new(protocol.Machines.ToDictionary(static one => one.Id.Value, static one => one.Name)))
        : Of(run).Tell(new(run.World.Nodes.Select(static node => node.Id.Value)
            .ToDictionary(static id => id, run.Journal.NameOf)));

    /// <summary>Tells of the inputs that have reached no service.</summary>
    private static string Missed(RunJournal journal) => journal.UnreadInputs.ToList() switch
    {
        _ when journal.UnstoredCount > 0 =>
            $"; {CallWords.Count(journal.UnstoredCount, "input")} had not been "
            + "stored yet, for which RunUntilQuiet waits",
        [] => "",
        var places => $"; no service had read {CallWords.Some(places, PlacesMax)}",
    };
}
