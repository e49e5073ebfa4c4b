using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Protocols;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Draws the rules for the faults of one run of a protocol.</summary>
/// <remarks>
/// A bug of a protocol usually needs one or two kinds of faults, each at the right step and often several
/// times: a voter must restart between two requests, or two leaders in a row must be cut off just after their
/// election. Faults of all kinds at random times rarely do that, and they hide each other's effects. So a run
/// gets only a few random rules (Groce et al., "Swarm Testing", 2012), and most rules hit one kind of step.
/// All kinds are equally likely, so a vote is hit far more often than a heartbeat. Other bugs need an unusual
/// order of many messages, for which half of the runs get a storm of mild faults.
/// </remarks>
internal sealed class RuleDraw(ProtocolHabits habits, ClusterFaults groups, Prng random)
{
    private const int RulesMax = 5;
    private const long BriefMs = 3;

    /// <summary>Each effect stands as often as its weight.</summary>
    private static readonly (ClusterFaults Group, StepEffect[] Effects)[] Groups =
    [
        (ClusterFaults.Network,
        [
            StepEffect.Lose, StepEffect.Lose, StepEffect.Delay, StepEffect.Delay, StepEffect.Delay,
            StepEffect.Repeat, StepEffect.Repeat, StepEffect.LoseType, StepEffect.Partition,
            StepEffect.Partition, StepEffect.Partition, StepEffect.OneWay, StepEffect.Stall,
            StepEffect.OldMessage, StepEffect.OldMessage, StepEffect.OldMessage,
        ]),
        (ClusterFaults.Services, [StepEffect.Kill, StepEffect.Kill, StepEffect.Pause, StepEffect.Pause]),
        (ClusterFaults.Disks,
            [StepEffect.PowerCut, StepEffect.PowerCut, StepEffect.PowerCut, StepEffect.SlowSync]),
    ];

    /// <summary>The effects of a storm, with their largest share of steps, and their odds out of 6.</summary>
    private static readonly (StepEffect Effect, double ShareMax, int OutOf6)[] StormEffects =
    [
        (StepEffect.Delay, 0.9, 5), (StepEffect.Lose, 0.5, 3), (StepEffect.Repeat, 0.5, 2),
        (StepEffect.OldMessage, 0.3, 2), (StepEffect.PowerCut, 0.4, 2), (StepEffect.Kill, 0.4, 1),
    ];

    private readonly List<long> _timers = habits.CheapTimersMs;

    /// <param name="isGentle">True for only a few faults.</param>
    public List<FaultRule> Rules(bool isGentle)
    {
        var effects = Groups.Where(one => groups.HasFlag(one.Group))
            .SelectMany(static one => one.Effects)
            .ToList();
        List<FaultRule> rules = [];
        for (var count = effects is [] ? 0 : random.Between(1, isGentle ? 2 : RulesMax); count > 0; count--)
        {
            var rule = Aimed(new(effects[random.Below(effects.Count)], null, null, null));
            var faults = 1 << random.Below(isGentle ? 2 : 6);
            var shareMax = random.Chance(1, 4) ? 0.9 : random.Chance(1, 2) ? 0.5 : 0.25;
            rules.Add(habits.Dosed(rule, faults, shareMax) with { ForMs = LengthOf(rule) });
        }
        if (!isGentle && random.Chance(1, 2))
        {
            rules = [.. rules.Take(random.Below(3)), .. Storm(effects)];
        }
        if (!isGentle && effects.Contains(StepEffect.OldMessage) && random.Chance(1, 2))
        {
            // A node that has forgotten something in a crash shows that when it meets an old request.
            rules.Add(new(StepEffect.OldMessage, NodeStep.Start, null, null) { Share = 0.9 });
        }
        if (groups.HasFlag(ClusterFaults.Clocks) && habits.ReadsWallClock && random.Chance(2, 3))
        {
            rules.AddRange(new[] { StepEffect.ClockAhead, StepEffect.ClockBack }.Select(
                effect => habits.Dosed(new(effect, null, null, null), 2 << random.Below(4), shareMax: 0.25)));
        }
        return rules;
    }

    /// <summary>
    /// Mild faults at most kinds of steps, which shuffle the nodes' work. Each kind gets about as many, so
    /// the rare messages of an election are hit often, while most heartbeats pass.
    /// </summary>
    private IEnumerable<FaultRule> Storm(List<StepEffect> allowed)
    {
        var kinds = habits.Situations.Select(static one => one.Situation)
            .DistinctBy(static one => (one.Step, one.Target))
            .ToList();
        foreach (var (effect, shareMax, outOf6) in StormEffects)
        {
            if (!allowed.Contains(effect) || !random.Chance(outOf6, 6))
            {
                continue;
            }
            var all = new FaultRule(effect, null, null, null);
            var isCrash = effect is StepEffect.Kill or StepEffect.PowerCut;
            var (faults, ms) = (2 << random.Below(5), isCrash ? BriefMs : AnyLength());
            foreach (var kind in kinds.Where(kind => all.Matches(kind) && random.Chance(2, isCrash ? 8 : 3)))
            {
                var rule = all with { Step = kind.Step, Target = kind.Target, ForMs = ms };
                yield return habits.Dosed(rule, faults * shareMax, shareMax * random.Between(1, 3) / 3);
            }
        }
    }

    /// <summary>Narrows most rules down to one kind of step, and some further to its cause.</summary>
    private FaultRule Aimed(FaultRule rule)
    {
        var fitting = habits.Situations.Select(static one => one.Situation).Where(rule.Matches).ToList();
        if (fitting is [] || random.Chance(1, 4))
        {
            return rule;
        }
        var (step, target) = AnyOf(static one => (one.Step, one.Target));
        rule = rule with { Step = step, Target = target };
        rule = random.Chance(1, 3) ? rule : rule with { Trigger = AnyOf(static one => one.Trigger) };
        return rule.Trigger is null || random.Chance(1, 2)
            ? rule
            : rule with { Change = AnyOf(static one => one.Change) };

        T AnyOf<T>(Func<StepSituation, T> part)
        {
            var all = fitting.Where(rule.Matches).Select(part).Distinct().ToList();
            return all[random.Below(all.Count)];
        }
    }

    /// <summary>A brief restart lets the node meet the messages that were meant for its last start.</summary>
    private long LengthOf(FaultRule rule)
    {
        var briefOutOf6 = rule.Effect switch
        {
            StepEffect.Kill or StepEffect.PowerCut => 3,
            StepEffect.Delay or StepEffect.Repeat => 1,
            _ => 0,
        };
        return random.Chance(briefOutOf6, 6) ? BriefMs << random.Below(3)
            : random.Chance(1, 2) ? AnyLength()
            : _timers[^1] << random.Below(3);
    }

    private long AnyLength() => Math.Max(
        BriefMs, random.Chance(1, 3) ? _timers[random.Below(_timers.Count)] : _timers[^1] >> random.Below(3));
}
