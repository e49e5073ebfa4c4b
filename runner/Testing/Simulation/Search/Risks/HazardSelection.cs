using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Formats;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Search;

/// <summary>The settings Hazards and RuledOut of a test.</summary>
internal sealed class HazardSelection
{
    private const string All = "all";

    private readonly ScenarioSettings _settings;

    /// <exception cref="PlanException">A name is unknown, or the settings contradict each other.</exception>
    public HazardSelection(ScenarioSettings settings)
    {
        _settings = settings;
        foreach (var name in settings.Hazards)
        {
            if (Find(nameof(settings.Hazards), name) is { InSimulator.Gap: { } gap })
            {
                throw new PlanException($"Hazards has \"{name}\", which no run can have, because {gap}.");
            }
            if (settings.RuledOut.Contains(name)
                || (settings.RuledOut.Contains(All) && !ObservedRisks.Names.Contains(name)))
            {
                throw new PlanException(
                    $"Hazards has \"{name}\", and RuledOut has it too. Remove it from one of them.");
            }
        }
        foreach (var name in settings.RuledOut)
        {
            Find(nameof(settings.RuledOut), name);
        }
    }

    /// <summary>The hazards that the usual faults do not cause, in the order of the catalogue.</summary>
    public static IEnumerable<Hazard> Selectable => KafkaHazards.All.Where(
        static one => one is { Kind: not null, InSimulator: { HasOwnRuns: true } or { Gap: not null } });

    public bool IsRuledOut(Hazard hazard) => Has(_settings.RuledOut, hazard);

    /// <summary>Whether harm from the hazard fails the test.</summary>
    public bool IsDemanded(Hazard hazard) => Has(_settings.Hazards, hazard) && !IsRuledOut(hazard);

    private static bool Has(IReadOnlyList<string> names, Hazard hazard) =>
        names.Contains(All) || names.Contains(hazard.Name);

    /// <summary>Returns null for "all", and for the name of a risk without a hazard.</summary>
    private static Hazard? Find(string setting, string name)
    {
        var hazard = HazardCatalogue.Find(name);
        if (name == All || ObservedRisks.Names.Contains(name) || Selectable.Contains(hazard))
        {
            return hazard;
        }
        var names = Selectable.Select(static one => one.Name).Concat(ObservedRisks.Names);
        throw new PlanException(hazard is null
            ? $"{setting} has the unknown name \"{name}\". Use \"{All}\", or some of "
                + $"{CallWords.List(names)}."
            : hazard.InSimulator.Gap is { } gap
            ? $"{setting} has \"{name}\", which no run can have, because {gap}."
            : $"{setting} has \"{name}\", which belongs to the usual runs. Harm from it is always a failure, "
                + "and the setting Faults chooses the faults of those runs.");
    }
}
