using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation;

/// <summary>The message of a failed test.</summary>
internal sealed class FailureReport(Plan plan, ScenarioRun run)
{
    public required string Headline { get; init; }

    public required IEnumerable<string> Inputs { get; init; }

    /// <summary>The attribute that repeats the run.</summary>
    public required string Replay { get; init; }

    /// <summary>The command that writes the timeline.</summary>
    public required string Show { get; init; }

    /// <summary>False if the same plan has given a different run.</summary>
    public required bool IsRepeatable { get; init; }

    public override string ToString()
    {
        var violation = run.World.Violation!;
        var text = new StringBuilder($"{violation.Promise.Words}\n\n");
        text.Append(
            CultureInfo.InvariantCulture, $"{Headline} Seed {plan.Seed} broke {violation.Promise.Id} ");
        text.Append(
            CultureInfo.InvariantCulture, $"at {violation.Time} s, with {plan.Nodes.Count} broker(s).\n");
        Section(text, "Inputs", Inputs);
        Section(text, "Faults", plan.Faults.Select(Describe).DefaultIfEmpty("none"));
        Section(text, "Machines", run.Services.Select(
            static (service, index) => $"{ScenarioPlan.FirstMachine + index} runs {service.Name}"));
        Section(text, "Last log lines", run.Lines);
        Section(text, "Warning", IsRepeatable ? [] :
        [
            "A second run of this plan differed, so a replay may differ too. Look for DateTime.UtcNow,",
            "Guid.NewGuid, Random and static state. Use host.Time and host.Random instead.",
        ]);
        Section(text, "Repeat it", [Replay]);
        Section(text, "See its timeline", [Show]);
        return text.ToString();
    }

    private static string Describe(Fault fault) => string.Create(
        CultureInfo.InvariantCulture,
        $"{fault.AtMs / 1_000m:0.000} s  {FaultKinds.Of(fault).Name} "
            + $"{string.Join(' ', PlanText.FieldsOf(fault).Select(static one => $"{one.Key}={one.Value}"))}");

    private static void Section(StringBuilder text, string title, IEnumerable<string> lines)
    {
        if (lines.ToList() is [_, ..] all)
        {
            text.Append('\n').Append(title).Append(":\n  ").AppendJoin("\n  ", all).Append('\n');
        }
    }
}
