using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Chooses the runs of a search. Three kinds take turns: a new seed with aimed faults only, a new seed with
/// random and aimed faults, and an earlier run with a new fault at a rare call. Random faults get a larger
/// share later, when most calls have met their faults, and a few of those runs have a
/// <see cref="RestartStorm"/> instead.
/// </summary>
internal sealed class RunSchedule(ScenarioSettings settings, ulong firstSeed) : IRunSchedule
{
    /// <summary>
    /// A run is chosen without the results of the last few, so that they can overlap with it. Two runs can
    /// overlap at first, and 16 from run 57 on. See <see cref="LearnedBefore"/>.
    /// </summary>
    private const int AheadMax = 15;

    private const int RunsPerStepAhead = 4;
    private const int EarlyRuns = 30;
    private const int StormEvery = 12;    // runs; twice as often with several services, which may be peers
    private const int TopicsMax = 3;      // each gets a run in which its last write fails
    private const int GrowingRuns = 5;    // rare branches need large inputs, so the size grows fast
    private const int SessionsPerRun = 5;
    private const int BacklogEvery = 24;    // runs; a backlog has many inputs, so it makes a run slow
    private const int FirstBacklog = 7;
    private const int BacklogSize = 400;
    private const long DenseDurationMs = 8_000;

    private readonly CallCoverage _coverage = new(settings.Faults);
    private bool _waitsLonger;    // because even the run without faults needs it

    /// <summary>The most services that a run has had.</summary>
    public int Machines { get; private set; }

    /// <summary>The run without faults.</summary>
    public ScenarioCase First =>
        new(firstSeed, Machines, $"{settings.StartSize}")
        {
            Faults = [], MayReorder = false, IsLean = true, WaitsLonger = _waitsLonger,
        };

    /// <summary>
    /// Returns how many runs the schedule has learned when it chooses the run with this number. The runs in
    /// between may go on at the same time. Early runs teach the most, so few of them overlap.
    /// </summary>
    /// <remarks>The result must not depend on the number of jobs, or the search would.</remarks>
    public static int LearnedBefore(int number) =>
        number < 2 ? number : number - Math.Min(1 + (number / RunsPerStepAhead), AheadMax);

    /// <summary>Call for each run of <see cref="Next"/> that has passed, in their order.</summary>
    public void Learn(Trial passed)
    {
        Machines = Math.Max(Machines, passed.Run.Services.Count);
        _waitsLonger |= _coverage.Traits.RunCount == 0 && passed.Case.WaitsLonger;
        _coverage.Learn(((RareCallAimer)passed.Run.Aimed.Aimer!).Calls);
    }

    public (ScenarioCase Case, Action<ScenarioRun> Aim) Choose(int number)
    {
        var (one, aimer) = Next(number);
        return (one, run => run.Aimed.Aimer = aimer);
    }

    /// <summary>Returns the run with this number, counted from 0, and the chooser of its faults.</summary>
    public (ScenarioCase Case, RareCallAimer Aimer) Next(int number)
    {
        var seed = firstSeed + (ulong)number;
        var random = Prng.ForUse(seed, NodeId.None, "search");
        var turn = number % (number < EarlyRuns ? 3 : 6);
        if (number == 0)
        {
            return (First, new RareCallAimer(_coverage, First, faults: 0, random));
        }
        if (number >= EarlyRuns - 1 && FailedLastCall(settings.MaxTest - 1 - number, random) is { } last)
        {
            return (last, new RareCallAimer(_coverage, last, faults: 0, random));
        }
        if (turn == 0 && _coverage.Revisit(random) is { } earlier)
        {
            earlier = earlier with { Machines = earlier.Faults is [] ? Machines : earlier.Machines };
            return (earlier, new RareCallAimer(_coverage, earlier, faults: 2, random));
        }
        var one = new ScenarioCase(seed, Machines, $"{SizeOf(number, random)}")
        {
            // Two thirds of the runs look for races across a wait. The others keep the usual order of tasks.
            ShufflesTasks = random.Chance(2, 3),
            IsLean = true,
            WaitsLonger = _waitsLonger,
        };
        one = settings.VariedInputs ? Varied(one, number) : one;
        if (StormOf(number, random) is { } storm)
        {
            one = one with { Faults = [], DurationMs = DenseDurationMs };
            return (one, new RareCallAimer(_coverage, one, faults: 0, random) { Storm = storm });
        }
        if (turn != 1)
        {
            var faults = turn == 2 ? 2 : 0.5;
            return (one, new RareCallAimer(_coverage, one, faults, random) { HasFlakyHttp = turn == 2 });
        }
        one = one with { Faults = [], DurationMs = DurationOf(random) };

        // One run with large inputs has no faults, to show which calls are rare by themselves.
        return (one, new RareCallAimer(_coverage, one, faults: number == GrowingRuns - 1 ? 0 : 4, random));
    }

    /// <summary>
    /// Half of the runs get two to four partitions, and a quarter get gaps in their offsets. One partition
    /// without gaps hides many mistakes with offsets, but it gives the simplest failures, so it stays common.
    /// </summary>
    private static ScenarioCase Varied(ScenarioCase one, int number)
    {
        var random = Prng.ForUse(one.Seed, NodeId.None, "varied inputs");
        var hasBacklog = number % BacklogEvery == FirstBacklog;
        return one with
        {
            InputPartitions = random.Chance(1, 2) ? 2 + random.Below(3) : 0,
            HasOffsetGaps = random.Chance(1, 4),
            HasBacklog = hasBacklog,
            Inputs = hasBacklog ? $"{one.Inputs}x{BacklogSize}" : one.Inputs,
        };
    }

    /// <summary>The kinds of calls take turns.</summary>
    private RestartStorm? StormOf(int number, Prng random)
    {
        var (every, kinds) = (Machines > 1 ? StormEvery / 2 : StormEvery, _coverage.StormKinds);
        return number >= EarlyRuns && number % every == every - 1 && kinds.Count > 0
            && settings.Faults.HasFlag(ClusterFaults.Services)
            ? new RestartStorm(kinds.ElementAt(number / every % kinds.Count), random)
            : null;
    }

    /// <summary>
    /// The last run fails the last commit, and the runs before it let the last write to a topic time out. No
    /// later call repairs these failures, and the other runs reach them only by chance.
    /// </summary>
    /// <param name="runsLeft">The number of runs after this one.</param>
    /// <param name="random">Draws the fault's length.</param>
    private ScenarioCase? FailedLastCall(int runsLeft, Prng random)
    {
        var writes = _coverage.LastWrites.Values.Take(TopicsMax);
        var (seen, effect) = runsLeft == 0
            ? (_coverage.LastCommit, CallEffect.Fail)
            : (writes.ElementAtOrDefault(runsLeft - 1), CallEffect.Outage);
        if (seen is null || seen.Point.WeightOf(effect, isAfter: false, settings.Faults) == 0)
        {
            return null;
        }
        var fault = seen.Try(CallSide.Before, effect, random);

        // An outage of all of Kafka would also end the group's session, and a redelivery would hide a loss.
        return First with { Aimed = [runsLeft == 0 ? fault : fault with { How = CallFailure.Refused }] };
    }

    /// <summary>
    /// Dense inputs fill queues, and no later input repairs a damage. With several instances, inputs must
    /// sometimes arrive before, during and after the time in which another instance takes over.
    /// </summary>
    private long? DurationOf(Prng random) =>
        random.Chance(1, 3) ? DenseDurationMs
        : _coverage.SharedSessionMs is { } ms
            ? Math.Clamp(SessionsPerRun * ms, DenseDurationMs, ScenarioDraw.DurationMsMax)
            : null;

    private long SizeOf(int number, Prng random)
    {
        var step = number < GrowingRuns ? number + 1
            : random.Chance(1, 6) ? random.Below(GrowingRuns)
            : GrowingRuns;
        return settings.StartSize + ((long)(settings.EndSize - settings.StartSize) * step / GrowingRuns);
    }
}
