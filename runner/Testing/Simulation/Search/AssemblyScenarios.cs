using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Testbed.Sim.Exploring;
using Testbed.Sim.Faults;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Finds the tests of an assembly for the `testbed` program, which creates this class by name.
/// </summary>
internal sealed class AssemblyScenarios(Assembly assembly) : IScenarioSource
{
    public IPlanRun Prepare(Plan plan, IEventChoice? choice) => Find(plan).Prepare(plan, choice);

    /// <summary>Fewer inputs mean fewer calls, so each step is also tried with earlier faults.</summary>
    public IEnumerable<Plan> SimplerInputs(Plan plan)
    {
        var (inputs, scenario) = (Find(plan).Inputs, plan.Scenario!);
        var count = inputs.ItemCount(plan.Seed, scenario.Inputs);
        yield return Earlier(plan, int.MaxValue);
        foreach (var recipe in inputs.Simpler(plan.Seed, scenario.Inputs))
        {
            var simpler = plan with { Scenario = scenario with { Inputs = recipe } };
            yield return simpler;
            yield return Earlier(simpler, count - inputs.ItemCount(plan.Seed, recipe));
        }
    }

    private static Plan Earlier(Plan plan, int calls) => plan with
    {
        Faults =
        [
            .. plan.Faults.Select(fault => fault switch
            {
                AtCall aimed => aimed with { Nth = Math.Max(aimed.Nth - calls, 1) },
                HeldThread held => held with { Nth = Math.Max(held.Nth - calls, 1) },
                _ => fault,
            }),
        ],
    };

    private ClusterScenario Find(Plan plan)
    {
        var test = plan.Scenario!.Test;
        var dot = test.LastIndexOf('.');
        return dot > 0 && assembly.GetType(test[..dot]) is { } type
            ? new ClusterScenario(type, test[(dot + 1)..])
            : throw new PlanException($"{assembly.GetName().Name} has no class for the test {test}.");
    }
}
