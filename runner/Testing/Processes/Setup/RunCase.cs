using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Setup;

/// <summary>
/// Selects one run, and is short enough to paste. "burst:3-5:kill,1,before,produce,refunds,1,0" feeds the
/// inputs 3 to 5 at once, and has one <see cref="AtCall"/> fault. Each further fault waits for the one
/// before. "trickle/3:all:duplicate,7" has three partitions, and feeds input 7 twice.
/// </summary>
/// <param name="IsTrickle">Whether each input waits until the service has taken the one before.</param>
internal sealed record RunCase(bool IsTrickle)
{
    private const int PartitionsMax = 1_000;

    /// <summary>The first and the last number of the inputs; null for all.</summary>
    public (int First, int Last)? Inputs { get; init; }

    /// <summary>The partitions of each topic; null for those of the test's options.</summary>
    public int? Partitions { get; init; }

    public IReadOnlyList<AtCall> Faults { get; init; } = [];

    /// <summary>A run has either faults or hazards.</summary>
    public IReadOnlyList<AimedHazard> Hazards { get; init; } = [];

    /// <summary>The numbers of inputs that are left out. Only a run without faults has some.</summary>
    public IReadOnlyList<int> Skipped { get; init; } = [];

    /// <summary>
    /// 1 or -1 feeds one partition after another, upwards or downwards. Only a run without faults does so.
    /// </summary>
    public int PartitionOrder { get; init; }

    /// <summary>
    /// The numbers of inputs that wait until the service has done all earlier ones. Only a run without
    /// faults has some.
    /// </summary>
    public IReadOnlyList<int> RestsBefore { get; init; } = [];

    /// <summary>A line of --post that is sent late. Only a run without faults has one.</summary>
    public LatePost? LatePost { get; init; }

    /// <summary>The same run without faults.</summary>
    public RunCase WithoutFaults => this with { Faults = [], Hazards = [] };

    public IReadOnlyList<string> FaultNames => Hazards.Count > 0
        ? [.. Hazards.Select(static hazard => hazard.Name).Distinct()]
        : [.. Faults.Select(static it => EffectNames.Of(it.Effect))];

    /// <summary>Returns null for a text that no failure has printed.</summary>
    public static RunCase? Parse(string text)
    {
        if (text.Trim().Split(':') is not [var pace, var inputs, .. var faults])
        {
            return null;
        }
        try
        {
            var one = OfPace(pace) with { Inputs = RangeOf(inputs) };
            var fields = Array.ConvertAll(faults, static it => it.Split(','));
            one = Array.TrueForAll(fields, static it => it.Length == 2)
                ? one with { Hazards = Array.ConvertAll(fields, HazardOf) }
                : one with { Faults = Array.ConvertAll(fields, AimedFaultText.FaultOf) };
            return one.Faults.All(ProcessFaults.IsPossible) ? one : null;
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return null;
        }
    }

    public bool Has(InputLine line) => !Skipped.Contains(line.Number)
        && (Inputs is not var (first, last) || (first <= line.Number && line.Number <= last));

    public bool Has(HazardKind kind) => Hazards.Any(hazard => hazard.Kind == kind);

    public override string ToString()
    {
        var inputs = Inputs switch
        {
            null => "all",
            var (first, last) when first == last => $"{first}",
            var (first, last) => $"{first}-{last}",
        };
        var partitions = Partitions is null ? "" : $"/{Partitions}";
        var hazards = string.Concat(Hazards.Select(static hazard => $":{hazard.Name},{hazard.Number}"));
        return $"{(IsTrickle ? "trickle" : "burst")}{partitions}:{inputs}{hazards}"
            + string.Concat(Faults.Select(static it => $":{AimedFaultText.TextOf(it)}"));
    }

    private static AimedHazard HazardOf(string[] fields)
    {
        var kind = AimedFaultText.Named<HazardKind>(fields[0]);
        return HazardChoice.Possible.Contains(kind)
            ? new(kind, Positive(fields[1]))
            : throw new FormatException();
    }

    private static RunCase OfPace(string text) => text.Split('/') switch
    {
        ["burst"] => new(IsTrickle: false),
        ["trickle"] => new(IsTrickle: true),
        [var pace, var count] when Positive(count) <= PartitionsMax =>
            OfPace(pace) with { Partitions = Positive(count) },
        _ => throw new FormatException(),
    };

    private static (int First, int Last)? RangeOf(string text) => text.Split('-') switch
    {
        ["all"] => null,
        [var only] => (Positive(only), Positive(only)),
        [var first, var last] when Positive(first) <= Positive(last) => (Positive(first), Positive(last)),
        _ => throw new FormatException(),
    };

    private static int Positive(string text) =>
        AimedFaultText.Number<int>(text) is > 0 and var number ? number : throw new FormatException();
}
