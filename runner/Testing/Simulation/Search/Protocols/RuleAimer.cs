using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Protocols;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Applies the rules of one run to its steps, and draws the victims and the lengths.</summary>
/// <param name="rules">The rules.</param>
/// <param name="random">Belongs to this run.</param>
internal sealed class RuleAimer(IReadOnlyList<FaultRule> rules, Prng random) : IStepAimer
{
    private const int Million = 1_000_000;

    /// <summary>The rules apply from this time on.</summary>
    public long FromMs { get; init; }

    /// <summary>More faults would mostly make shrinking slow.</summary>
    public int FaultsMax { get; init; } = 300;

    public IReadOnlyList<AtStep> Choose(
        ProtocolRun run, NodeMachine machine, StepSituation situation, string peer)
    {
        List<AtStep>? faults = null;
        var isOn = run.Faults.Hits.Count < FaultsMax && run.Faults.ElapsedMs >= FromMs;
        for (var index = 0; isOn && index < rules.Count; index++)
        {
            var rule = rules[index];
            if (rule.Matches(situation) && random.Below(Million) < rule.Share * Million)
            {
                var (step, target, _, _) = situation;
                var fault = new AtStep(rule.Effect, machine.Name, step, target, MsOf(rule)) { Peer = peer };
                (faults ??= []).AddRange(rule.Effect == StepEffect.OldMessage
                    ? OldMessages(fault, machine)
                    : [WithVictims(fault, run)]);
            }
        }
        return faults ?? (IReadOnlyList<AtStep>)[];
    }

    private long MsOf(FaultRule rule) =>
        rule.Effect is StepEffect.Lose or StepEffect.ClockAhead or StepEffect.ClockBack
            ? 0
            : Math.Max(1, random.Between(rule.ForMs / 4, rule.ForMs * 7 / 4));

    /// <summary>Takes a few neighbours of one type, because a quorum needs several.</summary>
    private IEnumerable<AtStep> OldMessages(AtStep fault, NodeMachine machine)
    {
        if (machine.Addressed.Count == 0)
        {
            return [];
        }
        var all = machine.Addressed.GetAt(random.Below(machine.Addressed.Count)).Value;
        var start = all.Count - 1 - random.Below(random.Chance(1, 2) ? all.Count : Math.Min(all.Count, 4));
        return all.Skip(start).Take(1 + random.Below(3)).Select(letter => fault with
        {
            ForMs = machine.Run.World.Now.MsSince(letter.SentAt),
            Side = [letter.From!.Name],
            Others = [machine.Name],
        });
    }

    private AtStep WithVictims(AtStep fault, ProtocolRun run)
    {
        var all = run.Machines.Select(static one => one.Name).ToList();
        return fault.Effect switch
        {
            <= StepEffect.Repeat => fault,
            StepEffect.LoseType => fault with
            {
                Side = [fault.Name], Others = random.Chance(1, 2) ? [fault.Peer] : Without(all, [fault.Name]),
            },
            <= StepEffect.Stall => Split(fault, run, all),
            StepEffect.SlowSync => fault with { Side = [fault.Name] },
            _ => fault with
            {
                Side = random.Below(10) switch
                {
                    0 when fault.Effect != StepEffect.Pause => all,
                    1 => [fault.Peer is "" ? Any(all) : fault.Peer],
                    _ => [fault.Name],
                },
            },
        };
    }

    /// <summary>Cuts the node off alone, with some others, or only from one other node.</summary>
    private AtStep Split(AtStep fault, ProtocolRun run, List<string> all)
    {
        var rest = Without(all, [fault.Name]);
        var servers = rest.FindAll(name => !run.Find(name).IsClient);
        List<string> side = [fault.Name];
        switch (rest is [] ? 0 : random.Below(6))
        {
            case 1 or 2 when servers.Count > 2:
                side.Add(Any(servers));
                break;
            case 3:
                rest = [fault.Peer is not "" && random.Chance(1, 2) ? fault.Peer : Any(rest)];
                break;
            default:
                break;
        }

        // A client that still reaches both sides can see them disagree.
        var sparesClients = rest.Count > 1 && random.Chance(2, 3);
        var others = Without(sparesClients ? servers : rest, side);
        return fault.Effect != StepEffect.Partition && random.Chance(1, 2)
            ? fault with { Side = others, Others = side }
            : fault with { Side = side, Others = others };
    }

    private string Any(List<string> names) => names[random.Below(names.Count)];

    private static List<string> Without(List<string> names, List<string> removed) =>
        names.FindAll(name => !removed.Contains(name));
}
