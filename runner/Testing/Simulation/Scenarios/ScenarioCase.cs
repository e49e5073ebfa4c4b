using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Hazards;
using Testbed.Testing.Simulation.Protocols;
using Testbed.Testing.Simulation.Races;
using static Testbed.Testing.Common.AimedFaultText;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>
/// Selects one run of a test under given settings, and is short enough to paste. An example is
/// "17:2:t:3,5:40/0.1": seed 17, two services, time order, the faults 3 and 5, and inputs of FsCheck's size
/// 40 after one shrinking step. Further parts may follow: "s" shuffles tasks, "d90000" sets the duration, and
/// "kill,101,before,commit,orders,3,500" has the fields of an <see cref="AtCall"/> fault. Likewise,
/// "held-thread,fdfd40ab,15,1,300,0" has those of a <see cref="HeldThread"/>, and "hazard,tombstone,orders"
/// those of a <see cref="ScenarioHazard"/>.
/// </summary>
/// <param name="Seed">Generates the cluster, the faults and the inputs.</param>
/// <param name="Machines">The number of services that faults may hit.</param>
/// <param name="Inputs">See <see cref="ScenarioInputs"/>.</param>
internal sealed record ScenarioCase(ulong Seed, int Machines, string Inputs)
{
    /// <summary>False to run events in time order even if the seed has chosen another order.</summary>
    public bool MayReorder { get; init; } = true;

    /// <summary>The ids of the random faults that are kept; null for all.</summary>
    public IReadOnlyList<int>? Faults { get; init; }

    public bool ShufflesTasks { get; init; }

    /// <inheritdoc cref="ScenarioPlan.InputPartitions"/>
    public int InputPartitions { get; init; }

    /// <inheritdoc cref="ScenarioPlan.HasOffsetGaps"/>
    public bool HasOffsetGaps { get; init; }

    /// <inheritdoc cref="ScenarioPlan.HasBacklog"/>
    public bool HasBacklog { get; init; }

    /// <inheritdoc cref="ScenarioPlan.WaitsLonger"/>
    public bool WaitsLonger { get; init; }

    /// <summary>Whether the run has a <see cref="LeanCluster"/>. The text then has the part "l".</summary>
    public bool IsLean { get; init; }

    /// <summary>Replaces the length of the period with inputs and random faults; null to draw it.</summary>
    public long? DurationMs { get; init; }

    public IReadOnlyList<AtCall> Aimed { get; init; } = [];

    public IReadOnlyList<HeldThread> Holds { get; init; } = [];

    public ScenarioHazard? Hazard { get; init; }

    /// <summary>The faults of a protocol, in the form of <see cref="StepWords"/>.</summary>
    public IReadOnlyList<AtStep> Steps { get; init; } = [];

    public static ScenarioCase Parse(string text)
    {
        try
        {
            if (text.Trim().Split(':') is not
                [var seed, var machines, ("o" or "t") and var order, var faults, var inputs, .. var rest])
            {
                throw new FormatException();
            }
            var ids = faults.Split(',', StringSplitOptions.RemoveEmptyEntries);
            var start = new ScenarioCase(Number<ulong>(seed), Number<byte>(machines), inputs)
            {
                MayReorder = order == "o",
                Faults = faults == "*" ? null : Array.ConvertAll(ids, Number<int>),
            };
            return rest.Aggregate(start, static (one, part) => one.With(part));
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            throw new ArgumentException(
                $"Replay = \"{text}\" is not a text that a failure has printed.", nameof(text), error);
        }
    }

    public Plan ToPlan(string test, ScenarioSettings settings)
    {
        var scenario = new ScenarioPlan
        {
            Test = test, Machines = Machines, Inputs = Inputs, ShufflesTasks = ShufflesTasks,
            InputPartitions = InputPartitions, HasOffsetGaps = HasOffsetGaps, HasBacklog = HasBacklog,
            WaitsLonger = WaitsLonger, Hazard = Hazard?.ToString(),
        };
        if (settings.IsForProtocol)
        {
            return ProtocolPlan.Of(Seed, scenario, DurationMs, Steps);
        }
        settings = SettingsForHazard(settings);
        var plan = ScenarioDraw.Of(Seed, scenario, settings, DurationMs);
        plan = plan with
        {
            Order = MayReorder ? plan.Order : null,
            Faults =
            [
                .. Aimed.Select(static (fault, index) => fault with { Id = AimedFaults.FirstId + index }),
                .. Holds.Select(static (fault, index) => fault with { Id = ThreadHolds.FirstId + index }),
                .. plan.Faults.Where(fault => Faults?.Contains(fault.Id) ?? true),
            ],
        };
        return IsLean ? LeanCluster.Of(plan, settings) : plan;
    }

    public override string ToString() =>
        $"{Seed}:{Machines}:{(MayReorder ? 'o' : 't')}:"
        + $"{(Faults is null ? "*" : string.Join(',', Faults))}:{Inputs}"
        + (IsLean ? ":l" : "")
        + (ShufflesTasks ? ":s" : "")
        + (InputPartitions > 0 ? $":p{InputPartitions}" : "")
        + (HasOffsetGaps ? ":g" : "")
        + (HasBacklog ? ":b" : "")
        + (WaitsLonger ? ":w" : "")
        + (DurationMs is { } ms ? $":d{ms}" : "")
        + string.Concat(Aimed.Select(static one => $":{TextOf(one)}"))
        + string.Concat(Holds.Select(static one => $":{TextOfHold(one)}"))
        + (Hazard is null ? "" : $":{ScenarioHazard.Named},{Hazard}")
        + string.Concat(Steps.Select(static one => $":{StepWords.TextOf(one)}"));

    private ScenarioSettings SettingsForHazard(ScenarioSettings given) => Hazard switch
    {
        { Kind: HazardKind.LeaderLoss } => given with { Brokers = Math.Max(given.Brokers, 3) },
        { Kind: HazardKind.ExpiredProducer, IsControl: false } => given with
        {
            BrokerSettings = HazardWriter.EarlyExpiration
                .UnionBy(given.BrokerSettings, static entry => entry.Key)
                .ToDictionary(),
        },
        _ => given,
    };

    private static string TextOfHold(HeldThread one) =>
        $"{HeldThread.Named},{one.Site},{one.Nth},{one.HoldsMax},{one.ForMs},{one.AfterMs}"
        + (one is { Rival: null, Next: 0 } ? "" : $",{one.Rival},{one.Next}");

    private static HeldThread HoldOf(string[] fields) => fields switch
    {
        [var site, var nth, var count, var ms, var afterMs] =>
            new(site, Number<int>(nth), Number<int>(count), Number<int>(ms), Number<int>(afterMs)),
        [.. { Length: 5 } first, var rival, var next] =>
            HoldOf(first) with { Rival = rival is "" ? null : rival, Next = Number<int>(next) },
        _ => throw new FormatException(),
    };

    private ScenarioCase With(string part) => part.Split(',') switch
    {
        ["l"] => this with { IsLean = true },
        ["s"] => this with { ShufflesTasks = true },
        [['d', .. var ms]] => this with { DurationMs = Number<int>(ms) },
        [['p', .. var count]] => this with { InputPartitions = Number<byte>(count) },
        ["g"] => this with { HasOffsetGaps = true },
        ["b"] => this with { HasBacklog = true },
        ["w"] => this with { WaitsLonger = true },
        [HeldThread.Named, .. var fields] => this with { Holds = [.. Holds, HoldOf(fields)] },
        [ScenarioHazard.Named, .. var fields] =>
            this with { Hazard = ScenarioHazard.Parse(string.Join(',', fields)) },
        [[StepWords.Mark, ..], ..] fields => this with { Steps = [.. Steps, StepWords.Parse(fields)] },
        var fields => this with { Aimed = [.. Aimed, FaultOf(fields)] },
    };
}
