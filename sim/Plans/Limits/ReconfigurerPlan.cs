using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Sim.Plans;

/// <summary>
/// A client that keeps setting and deleting dynamic configs of its topic, or of the brokers.
/// </summary>
internal sealed record ReconfigurerPlan : OperatorPlan
{
    /// <summary>True to change the configs of single brokers and the cluster's defaults.</summary>
    public bool IsForBrokers { get; init; }

    /// <summary>The values to choose from, by the name of the setting.</summary>
    public ImmutableSortedDictionary<string, IReadOnlyList<string>> Choices
    {
        get;
        init => field = TextOrder.Of(value);
    } = TextOrder.Empty<IReadOnlyList<string>>();

    internal IEnumerable<string> Problems()
    {
        var table = IsForBrokers ? BrokerSettingTable.Table : TopicSettingTable.Table;
        foreach (var (name, values) in Choices)
        {
            var problem = !table.TryGet(name, out var setting) || !setting.IsDynamic
                    ? $"{name} is no dynamic setting of a {(IsForBrokers ? "broker" : "topic")}"
                : values is not [_, ..] || values.Contains(null) ? $"{name} needs a list of values"
                : values.Select(setting.Problem).FirstOrDefault(static problem => problem is not null);
            if (problem is not null)
            {
                yield return $"clients: {Id}: {problem}.";
            }
        }
    }
}
