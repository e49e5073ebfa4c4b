using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using static Testbed.Testing.Common.AimedFaultText;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>
/// Puts an <see cref="AtStep"/> fault into a sentence, and into a part of a replay line. In
/// "@120,kill,30,a,send,Vote,b,0,a,", the node a is killed for 30 ms at 120 ms, when it sends a Vote to b.
/// </summary>
internal static class StepWords
{
    public const char Mark = '@';

    public static string Of(AtStep fault, string sent, double drift, long clockErrorMs)
    {
        var (side, others, time) = (And(fault.Side), And(fault.Others), CallWords.Time(fault.ForMs));
        var message = $"{sent} from {fault.Name} to {fault.Peer}";
        var (moment, was) = (MomentOf(fault), fault.Side.Count > 1 ? "were" : "was");
        var error = CallWords.Time(clockErrorMs);
        return fault.Effect switch
        {
            StepEffect.Lose => $"the network lost {message}",
            StepEffect.Delay => $"the network delayed {message} by {time}",
            StepEffect.Repeat => $"the network repeated {message}, {time} later",
            StepEffect.LoseType => $"the network lost each {fault.Target} from {side} to {others} for {time}",
            StepEffect.Partition => $"{side} {was} cut off from {others} for {time}",
            StepEffect.OneWay => $"the network lost all messages from {side} to {others} for {time}",
            StepEffect.Stall => $"the network held all messages from {side} to {others} for {time}",
            StepEffect.OldMessage =>
                $"the network delivered a copy of {sent}, which {side} had sent to {others} {time} before",
            StepEffect.Kill => $"{side} {was} killed {moment}",
            StepEffect.PowerCut => $"{side} lost power {moment}",
            StepEffect.Pause => $"{side} froze for {time} {moment}",
            StepEffect.SlowSync => $"a sync of {side} took {time}",
            StepEffect.FastClock => $"the clock of {fault.Name} ran {drift * 100:0.####}% fast (ClockDrift)",
            StepEffect.SlowClock => $"the clock of {fault.Name} ran {drift * 100:0.####}% slow (ClockDrift)",
            StepEffect.ClockAhead => $"the wall clock of {side} jumped to {error} ahead (ClockError)",
            _ => $"the wall clock of {side} jumped to {error} behind (ClockError)",
        };
    }

    public static string TextOf(AtStep one) =>
        $"{Mark}{one.AtMs},{CallWords.Name(one.Effect)},{one.ForMs},{Joined([one.Name])},"
        + $"{CallWords.Name(one.Step)},{Joined([one.Target])},{Joined([one.Peer])},{one.Skip},"
        + $"{Joined(one.Side)},{Joined(one.Others)}";

    /// <exception cref="FormatException">The fields are not those of <see cref="TextOf"/>.</exception>
    public static AtStep Parse(string[] fields) =>
        Array.ConvertAll(fields, Uri.UnescapeDataString) is
            [[Mark, .. var at], var effect, var ms, var name, var step, var target, var peer, var skip, _, _]
            ? new AtStep(Named<StepEffect>(effect), name, Named<NodeStep>(step), target, Number<int>(ms))
            {
                AtMs = Number<long>(at),
                Peer = peer,
                Skip = Number<int>(skip),
                Side = Names(fields[^2]),
                Others = Names(fields[^1]),
            }
            : throw new FormatException();

    private static string MomentOf(AtStep fault)
    {
        var name = fault.Side is [var only] && only == fault.Name ? "it" : fault.Name;
        return fault.Step switch
        {
            NodeStep.Send => $"just after {name} sent {fault.Target} to {fault.Peer}",
            NodeStep.Receive => $"just before {name} received {fault.Target} from {fault.Peer}",
            NodeStep.Timer => $"just before {name} handled {fault.Target}",
            NodeStep.Write => $"just after {name} changed {fault.Target}",
            NodeStep.Sync => $"while {name} synced {fault.Target}".TrimEnd(),
            NodeStep.Synced => $"just after {name} synced {fault.Target}".TrimEnd(),
            NodeStep.Reach => $"when {name} reached \"{fault.Target}\"",
            _ => $"when {name} started",
        };
    }

    private static string And(IReadOnlyList<string> names) => names.Count < 2
        ? string.Concat(names)
        : $"{CallWords.List(names.SkipLast(1))} and {names[^1]}";

    private static string Joined(IEnumerable<string> names) =>
        string.Join('+', names.Select(Uri.EscapeDataString));

    private static string[] Names(string text) =>
        Array.ConvertAll(text.Split('+', StringSplitOptions.RemoveEmptyEntries), Uri.UnescapeDataString);
}
