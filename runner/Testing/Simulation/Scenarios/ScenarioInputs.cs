using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using FsCheck;
using FsCheck.Fluent;
using Testbed.Foundation;
using Testbed.Sim.Formats;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>
/// Generates the arguments of a test with FsCheck. A recipe such as "40/0.3/1.0" gives the size, and then
/// each shrinking step as an argument's index and the index of its simpler value. A negative index drops that
/// many items from the start of a list. With "40x400", lists get the second size. In place of the size, a
/// recipe may have the <see cref="InputValues"/> themselves.
/// </summary>
internal sealed class ScenarioInputs
{
    private const ulong Gamma = 0x9e3779b97f4a7c15;
    private const int ShownMax = 2_000;

    private readonly ParameterInfo[] _parameters;
    private readonly List<Arbitrary<object>?> _arbitraries;    // null for the cluster

    public ScenarioInputs(MethodInfo method, IReadOnlyList<Type> arbitrary)
    {
        var map = arbitrary.Aggregate(ArbMap.Default, static (all, type) => all.Merge(type));
        _parameters = method.GetParameters();
        _arbitraries =
        [
            .. _parameters.Select(one => IsCluster(one)
                ? null
                : DistinctInputs.For(one.ParameterType, map, arbitrary) ?? map.ArbFor(one.ParameterType)),
        ];
    }

    public static bool IsCluster(ParameterInfo parameter) =>
        parameter.ParameterType == typeof(SimulatedCluster)
            || parameter.ParameterType == typeof(ProtocolCluster);

    /// <summary>Returns new objects at each call, because a test may change its arguments.</summary>
    /// <exception cref="PlanException">The recipe does not fit the test's parameters.</exception>
    public object?[] Generate(ulong seed, string recipe, object? cluster = null)
    {
        try
        {
            var parts = recipe.Split('/');
            var values = _arbitraries.Select((arbitrary, index) => arbitrary is null
                ? cluster
                : parts[0] is [InputValues.Mark, ..] ? InputValues.Of(parts[0], _parameters[index])
                : arbitrary.Generator
                    .Sample(1, new Rnd(SeedOf(seed, index), Gamma), SizeOf(index, parts[0]))[0])
                .ToArray();
            foreach (var part in parts.Skip(1))
            {
                var step = Array.ConvertAll(
                    part.Split('.'), static one => int.Parse(one, CultureInfo.InvariantCulture));
                values[step[0]] = step[1] < 0
                    ? Slice(AsList(values[step[0]]) ?? throw new FormatException(), (-step[1])..)
                    : Simpler(step[0], values).ElementAt(step[1]);
            }
            return values;
        }
        catch (Exception error) when (error
            is FormatException or OverflowException
            or ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            throw new PlanException(
                $"The inputs '{recipe}' do not fit the test; its parameters have changed.");
        }
    }

    /// <summary>
    /// Returns the recipes that are one shrinking step further, shortest lists first. No step makes two items
    /// of a list equal, because a reader could no longer tell them apart.
    /// </summary>
    public IEnumerable<string> Simpler(ulong seed, string recipe)
    {
        var values = Generate(seed, recipe);
        return values.SelectMany((value, index) =>
        {
            var cuts = Cuts(value)
                .SelectMany(static (count, step) => step == 0 ? [0] : new[] { step, -count });
            var repeats = RepeatsIn(value);
            var steps = Simpler(index, values).Index().Where(one => RepeatsIn(one.Item) <= repeats);
            return cuts.Union(steps.Select(static one => one.Index))
                .Select(step => string.Create(CultureInfo.InvariantCulture, $"{recipe}/{index}.{step}"));
        });
    }

    /// <summary>Counts the items of all lists among the inputs.</summary>
    public int ItemCount(ulong seed, string recipe) =>
        Generate(seed, recipe).Sum(static value => ItemsOf(value).Count());

    public IEnumerable<string> Describe(ulong seed, string recipe) => Generate(seed, recipe)
        .Select(
            (value, index) =>
                _arbitraries[index] is null ? null : $"{_parameters[index].Name} = {Show(value)}")
        .OfType<string>();

    public bool Fits(ulong seed, string recipe)
    {
        try
        {
            Generate(seed, recipe);
            return true;
        }
        catch (PlanException)
        {
            return false;
        }
    }

    /// <summary>Returns the values by the names of their parameters; null if JSON cannot hold one.</summary>
    public JsonObject? ToJson(ulong seed, string recipe) => InputValues.ToJson(
        _parameters.Zip(Generate(seed, recipe)).Where((_, index) => _arbitraries[index] is not null));

    /// <summary>The hash does not cover the names of the parameters.</summary>
    public string HashOf(ulong seed, string recipe) => Symptoms.HashOf(string.Join(
        ',',
        ToJson(seed, recipe)?.Select(static one => one.Value?.ToJsonString())
            ?? Generate(seed, recipe).Select(Show)));

    private static ulong SeedOf(ulong seed, int index) =>
        Prng.ForUse(seed, new NodeId(index), "input").Next();

    public static string Show(object? value)
    {
        var text = value switch
        {
            null => "null",
            string words => $"\"{string.Join("\\\"", words.Split('"').Select(Escape))}\"",
            IEnumerable items =>
                $"[{string.Join(", ", items.Cast<object?>().Select(Show))}]",
            _ when value.ToString() == value.GetType().ToString() => Formats.ToJson(value),
            _ => string.Concat(
                $"{value}".Select(static one => char.IsControl(one) ? $"\\u{(int)one:x4}" : $"{one}")),
        };
        return text.Length > ShownMax ? $"{text[..ShownMax]}..." : text;

        // The serializer would write a quote as \u0022.
        static string Escape(string part) => JsonSerializer.Serialize(part)[1..^1];
    }

    private int SizeOf(int index, string given)
    {
        var sizes =
            Array.ConvertAll(given.Split('x'), static one => int.Parse(one, CultureInfo.InvariantCulture));
        var type = _parameters[index].ParameterType;
        return type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable)) ? sizes[^1] : sizes[0];
    }

    private IEnumerable<object> Simpler(int index, object?[] values) =>
        _arbitraries[index] is { } arbitrary
            ? Cuts(values[index]).Select(count => Slice(AsList(values[index])!, ..^count))
                .Concat(arbitrary.Shrinker(values[index]!))
            : [];

    private static IEnumerable<object?> ItemsOf(object? value) =>
        value is IEnumerable items and not string ? items.Cast<object?>() : [];

    private static int RepeatsIn(object? value) => ItemsOf(value).Count() - ItemsOf(value).Distinct().Count();

    private static IList? AsList(object? value) => value?.GetType() is { } type
        && (type.IsSZArray || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(List<>)))
            ? (IList)value
            : null;

    /// <summary>How many items to cut off an array or list. FsCheck removes only one at a time.</summary>
    private static IEnumerable<int> Cuts(object? value)
    {
        for (var count = AsList(value)?.Count ?? 0; count > 1; count /= 2)
        {
            yield return count;
        }
    }

    private static object Slice(IList items, Range range)
    {
        var (type, part) = (items.GetType(), ItemsOf(items).ToArray()[range]);
        var kept = Array.CreateInstance(type.GetElementType() ?? type.GenericTypeArguments[0], part.Length);
        Array.Copy(part, kept, kept.Length);
        return type.IsArray ? kept : Activator.CreateInstance(type, kept)!;
    }
}
