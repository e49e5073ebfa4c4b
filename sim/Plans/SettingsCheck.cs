using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>
/// Validates the broker and topic settings of a plan. A setting that the broker would reject or ignore is an
/// error.
/// </summary>
internal static class SettingsCheck
{
    private static ImmutableArray<string> OfPlan { get; } =
    [
        "node.id", "process.roles", "cluster.id", "listeners", "advertised.listeners", "log.dir", "log.dirs",
        "controller.listener.names", "controller.quorum.voters", "controller.quorum.bootstrap.servers",
    ];

    public static IEnumerable<string> Problems(Plan plan)
    {
        foreach (var topic in plan.Topics)
        {
            foreach (var (name, value) in topic.Configs)
            {
                if (TopicSettings.Problem(name, value) is { } problem)
                {
                    yield return $"topics: {topic.Name}: {Sentence(problem)}";
                }
            }
        }
        foreach (var node in plan.Nodes)
        {
            foreach (var problem in OfNode(plan, node.Id, node.Settings))
            {
                yield return $"nodes: {node.Id}: {problem}";
            }
        }
        foreach (var fault in plan.Faults)
        {
            foreach (var problem in ChangeIn(fault) is { } told ? OfNode(plan, told.Node, told.Settings) : [])
            {
                yield return $"faults: {fault.Id} ({fault.Kind}): {problem}";
            }
        }
    }

    private static SettingsChange? ChangeIn(Fault fault) =>
        fault.Companion is { } companion ? ChangeIn(companion) : fault as SettingsChange;

    /// <summary>
    /// Returns no problems for an unknown node id, because <see cref="PlanCheck"/> reports it.
    /// </summary>
    private static IEnumerable<string> OfNode(
        Plan plan, int id, IEnumerable<KeyValuePair<string, string>> settings)
    {
        if (plan.Nodes.FirstOrDefault(node => node.Id == id) is not { } node)
        {
            return [];
        }
        if (settings.Select(static setting => setting.Key).FirstOrDefault(OfPlan.Contains) is { } name)
        {
            return [$"{name} follows from the plan: leave it out."];
        }
        var reading = NodeProperties.Read(plan, node, settings);
        var ignored = reading.Warnings.Select(static warning =>
            warning.Replace("is ignored", "would be ignored", StringComparison.Ordinal));
        return reading.Errors.Concat(ignored).Select(Sentence);
    }

    private static string Sentence(string problem) => problem[^1] is '.' or '?' ? problem : $"{problem}.";
}
