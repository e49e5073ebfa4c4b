using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Selects one run of a test under given settings, and is short enough to paste. An example is
/// "17:2:t:3,5:40/0.1": seed 17, two services, time order, the faults 3 and 5, and inputs of FsCheck's size
/// 40 after one shrinking step.
/// </summary>
/// <param name="Seed">Generates the cluster, the faults and the inputs.</param>
/// <param name="Machines">The number of services that faults may hit.</param>
/// <param name="Inputs">See <see cref="ScenarioInputs"/>.</param>
internal sealed record ScenarioCase(ulong Seed, int Machines, string Inputs)
{
    /// <summary>False to run events in time order even if the seed has chosen another order.</summary>
    public bool MayReorder { get; init; } = true;

    /// <summary>The ids of the faults that are kept; null for all.</summary>
    public IReadOnlyList<int>? Faults { get; init; }

    public static ScenarioCase Parse(string text)
    {
        if (text.Trim().Split(':') is not [var first, var second, var order, var faults, var inputs]
            || !ulong.TryParse(first, CultureInfo.InvariantCulture, out var seed)
            || !byte.TryParse(second, CultureInfo.InvariantCulture, out var machines)
            || (faults != "*" && !faults.All(static one => one == ',' || char.IsAsciiDigit(one))))
        {
            throw new ArgumentException(
                $"Replay = \"{text}\" is not a text that a failure has printed.", nameof(text));
        }
        var ids = faults.Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new ScenarioCase(seed, machines, inputs)
        {
            MayReorder = order == "o",
            Faults = faults == "*" ? null : Array.ConvertAll(ids, int.Parse),
        };
    }

    public Plan ToPlan(string test, ScenarioSettings settings)
    {
        var scenario = new ScenarioPlan { Test = test, Machines = Machines, Inputs = Inputs };
        var plan = ScenarioDraw.Of(Seed, scenario, settings);
        return plan with
        {
            Order = MayReorder ? plan.Order : null,
            Faults = [.. plan.Faults.Where(fault => Faults?.Contains(fault.Id) ?? true)],
        };
    }

    public override string ToString() =>
        $"{Seed}:{Machines}:{(MayReorder ? 'o' : 't')}:"
        + $"{(Faults is null ? "*" : string.Join(',', Faults))}:{Inputs}";
}
