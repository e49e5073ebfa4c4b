using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Generates the arguments of a test with FsCheck. A recipe such as "40/0.3/1.0" gives the size, and then
/// each shrinking step as an argument's index and the index of its simpler value.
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
            .. _parameters.Select(one => one.ParameterType == typeof(SimulatedCluster)
                ? null
                : DistinctInputs.For(one.ParameterType, map, arbitrary) ?? map.ArbFor(one.ParameterType)),
        ];
    }

    /// <summary>Returns new objects at each call, because a test may change its arguments.</summary>
    /// <exception cref="PlanException">The recipe does not fit the test's parameters.</exception>
    public object?[] Generate(ulong seed, string recipe, SimulatedCluster? cluster = null)
    {
        try
        {
            var parts = recipe.Split('/');
            var size = int.Parse(parts[0], CultureInfo.InvariantCulture);
            var values = _arbitraries.Select((arbitrary, index) => arbitrary is null
                ? cluster
                : arbitrary.Generator.Sample(1, new Rnd(SeedOf(seed, index), Gamma), size)[0]).ToArray();
            foreach (var part in parts.Skip(1))
            {
                var step = Array.ConvertAll(part.Split('.'), int.Parse);
                values[step[0]] = Simpler(step[0], values).ElementAt(step[1]);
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

    /// <summary>Returns the recipes that are one shrinking step further.</summary>
    public IEnumerable<string> Simpler(ulong seed, string recipe)
    {
        var values = Generate(seed, recipe);
        return Enumerable.Range(0, values.Length).SelectMany(index =>
            Simpler(index, values).Select((_, number) => $"{recipe}/{index}.{number}"));
    }

    public IEnumerable<string> Describe(ulong seed, string recipe) => Generate(seed, recipe)
        .Select(
            (value, index) =>
                _arbitraries[index] is null ? null : $"{_parameters[index].Name} = {Show(value)}")
        .OfType<string>();

    private static ulong SeedOf(ulong seed, int index) =>
        Prng.ForUse(seed, new NodeId(index), "input").Next();

    private static string Show(object? value)
    {
        var text = value switch
        {
            null => "null",
            string words => JsonSerializer.Serialize(words),
            System.Collections.IEnumerable items =>
                $"[{string.Join(", ", items.Cast<object?>().Select(Show))}]",
            _ when value.ToString() == value.GetType().ToString() => Formats.ToJson(value),
            _ => string.Concat(
                $"{value}".Select(static one => char.IsControl(one) ? $"\\u{(int)one:x4}" : $"{one}")),
        };
        return text.Length > ShownMax ? $"{text[..ShownMax]}..." : text;
    }

    private IEnumerable<object> Simpler(int index, object?[] values) =>
        _arbitraries[index] is { } arbitrary
            ? Shorter(values[index]).Concat(arbitrary.Shrinker(values[index]!))
            : [];

    /// <summary>
    /// Cuts off the end of an array or list in large steps. FsCheck removes one element at a time.
    /// </summary>
    private static IEnumerable<object> Shorter(object? value)
    {
        var isList = value?.GetType() is { IsGenericType: true } type
            && type.GetGenericTypeDefinition() == typeof(List<>);
        if (value is not System.Collections.IList items || !(isList || value.GetType().IsSZArray))
        {
            yield break;
        }
        for (var removed = items.Count; removed > 1; removed /= 2)
        {
            var kept = Array.CreateInstance(
                value.GetType().GetElementType() ?? value.GetType().GenericTypeArguments[0],
                items.Count - removed);
            Array.Copy(items.Cast<object?>().ToArray(), kept, kept.Length);
            yield return isList ? Activator.CreateInstance(value.GetType(), kept)! : kept;
        }
    }
}
