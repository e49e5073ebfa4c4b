using System;
using System.Collections.Generic;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>The hazard of a run, and what has become of it.</summary>
internal sealed class HazardScene(ScenarioRun run, TestMachine machine, ScenarioHazard hazard)
{
    public ScenarioRun Run => run;

    public TestMachine Machine => machine;

    public HazardKind Kind => hazard.Kind;

    public string Topic => hazard.Topic;

    /// <inheritdoc cref="ScenarioHazard.IsControl"/>
    public bool IsControl => hazard.IsControl;

    /// <summary>The story's sentence about the hazard; null until it happens.</summary>
    public string? Event { get; private set; }

    /// <summary>The place of the record that <see cref="Event"/> is about, if any.</summary>
    public string? FollowedPlace { get; private set; }

    /// <summary>Why the run has given up the hazard. It completes the words "because ...".</summary>
    public string? Gap { get; set; }

    /// <summary>The places of the records that the hazard has added to the inputs.</summary>
    public HashSet<string> ExtraPlaces { get; } = [];

    /// <summary>Call only for a run with a hazard.</summary>
    public static HazardScene Of(ScenarioRun run) => run.Parts.Get<HazardScene>();

    /// <summary>Call before a service can notice the hazard, because the run may end then.</summary>
    /// <param name="words">What happens.</param>
    /// <param name="place">The record that the story should follow, if any.</param>
    public void Tell(string words, string? place = null)
    {
        if (!IsControl)
        {
            (Event, FollowedPlace) = (words, place);
            run.Journal.Add(machine.Host.Process.Shard.Id.Node.Value, EntryKind.Fault, words);
            run.Journal.Followed.AddRange(place is null ? [] : [place]);
        }
    }

    /// <summary>Call on a fiber of the test's machine.</summary>
    public void Sleep(long ms) => machine.Host.Sleep(TimeSpan.FromMilliseconds(ms));

    /// <summary>
    /// Lets services end and start again, as after an outage. Use it if to end is a cure of the hazard.
    /// </summary>
    public void AllowExits(long forMs)
    {
        foreach (var service in run.Services)
        {
            run.Aimed.Failing.OnTrouble(service.Machine.Value, forMs);
        }
    }
}
