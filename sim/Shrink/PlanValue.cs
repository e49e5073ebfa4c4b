using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Shrink;

/// <summary>
/// A property in a plan's JSON that may be removed or reduced to minimize a failing plan. Properties are
/// found by name, so new kinds of faults and clients need no change here. A number whose name ends in a unit
/// or in Max is a quantity. Other numbers, such as ids, are never reduced.
/// </summary>
internal sealed class PlanValue
{
    /// <summary>
    /// Properties that are never simplified, because they identify something or define the guarantees. With
    /// other values, a plan could fail in the same way without any bug.
    /// </summary>
    private static ImmutableArray<string> Kept { get; } =
    [
        "version", "seed", "promises", "convergeMs", "topics", "clients", "faults", "nodes",
        "id", "kind", "name", "topic", "roles", "disks", "replicas", "lossyCrashesMax",
        "scenario", "test", "machines", "inputs",
        "at", "take", "strategy", "hasOwnTimes",    // properties of the event order
        "configs", "durability", "flush.messages", "flush.ms", "retention.ms", "cleanup.policy",
        "minTicks", "spreadTicks", "slowOneIn", "slowTicks",    // a delay changes as a whole
    ];

    private static ImmutableArray<string> Units { get; } =
        ["Ms", "Bytes", "Ppm", "Millionth", "PerSecond", "Max", "partitions"];

    /// <summary>
    /// Values under these paths are either reset to their defaults or kept, but never reduced.
    /// </summary>
    private static ImmutableArray<string> Surroundings { get; } = ["$.network", "$.disk", "$.knobs"];

    private readonly string _plan;
    private readonly int _index;

    private PlanValue(string plan, int index, (JsonObject Owner, string Name) member)
    {
        _plan = plan;
        _index = index;
        Quantity = member.Owner[member.Name] is { } value && IsQuantity(member.Name, value)
            ? long.Parse(value.ToJsonString(), CultureInfo.InvariantCulture)
            : null;
    }

    /// <summary>The numeric value; null if the property is not a quantity.</summary>
    public long? Quantity { get; }

    /// <summary>True if the property has its default value, so there is nothing to simplify.</summary>
    public bool IsDefault => PlanText.IsSame(Removed(), _plan);

    /// <summary>
    /// Returns all properties that may be simplified, in text order, parents before children.
    /// </summary>
    public static List<PlanValue> Of(Plan plan)
    {
        var text = PlanText.Write(plan);
        return [.. Properties(JsonOf(text)).Select((member, index) => new PlanValue(text, index, member))];
    }

    /// <summary>Returns the plan's JSON without this property.</summary>
    public JsonObject Removed()
    {
        var plan = JsonOf(_plan);
        var (owner, name) = Properties(plan)[_index];
        owner.Remove(name);
        return plan;
    }

    public JsonObject Replaced(long number)
    {
        var plan = JsonOf(_plan);
        var (owner, name) = Properties(plan)[_index];
        owner[name] = number;
        return plan;
    }

    private static bool IsQuantity(string name, JsonNode value) =>
        value.GetValueKind() == JsonValueKind.Number
        && Units.Any(unit => name.EndsWith(unit, StringComparison.Ordinal))
        && !Surroundings.Any(one => value.GetPath().StartsWith(one, StringComparison.Ordinal));

    private static JsonObject JsonOf(string plan) => JsonNode.Parse(plan)!.AsObject();

    private static List<(JsonObject Owner, string Name)> Properties(JsonNode? node)
    {
        var properties = new List<(JsonObject Owner, string Name)>();
        if (node is JsonArray list)
        {
            return [.. list.SelectMany(Properties)];
        }
        foreach (var (name, value) in node as JsonObject ?? [])
        {
            if (!Kept.Contains(name))
            {
                properties.Add((node!.AsObject(), name));
            }
            properties.AddRange(Properties(value));
        }
        return properties;
    }
}
