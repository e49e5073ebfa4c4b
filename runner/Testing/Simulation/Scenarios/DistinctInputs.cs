using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using FsCheck;
using FsCheck.Fluent;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Generates and shrinks the inputs of the type <see cref="Distinct{T}"/>.</summary>
internal static class DistinctInputs
{
    private const int DrawsPerValue = 4;    // some draws repeat earlier ones

    /// <summary>Returns null if the type is no <see cref="Distinct{T}"/>.</summary>
    /// <param name="type">The type of a test's parameter.</param>
    /// <param name="map">All generators.</param>
    /// <param name="given">The types with the test's own generators.</param>
    public static Arbitrary<object>? For(Type type, IArbMap map, IReadOnlyList<Type> given) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Distinct<>)
            ? (Arbitrary<object>)typeof(DistinctInputs).GetMethod(nameof(Of))!
                .MakeGenericMethod(type.GenericTypeArguments)
                .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [map, given], null)!
            : null;

    public static Arbitrary<object> Of<T>(IArbMap map, IReadOnlyList<Type> given)
    {
        var isCounted = Counted<T>(1) is not null && !given.SelectMany(static type => type.GetMethods())
            .Any(static method => method.ReturnType.IsAssignableTo(typeof(Arbitrary<T>)));
        var drawn = map.GeneratorFor<T>().Where(static value => value is not null);
        var id = typeof(T).GetProperties()
            .FirstOrDefault(static one => one.Name == "Id" || one.Name == $"{typeof(T).Name}Id");
        var lists = Gen.Sized(static size => Gen.Choose((size / 2) + 1, Math.Max(size, 1)))
            .SelectMany(count => isCounted
                ? Gen.Constant(Enumerable.Range(1, count).Select(static number => (T)Counted<T>(number)!))
                : drawn.ArrayOf(DrawsPerValue * count).Select(all => all.DistinctBy(KeyOf).Take(count)));
        return Arb.From(
            lists.Select(static values => (object)new Distinct<T>([.. values])),
            static values => Fewer((Distinct<T>)values));

        string KeyOf(T value) => Formats.ToJson(id is null ? value! : id.GetValue(value) ?? "");
    }

    private static object? Counted<T>(int number) =>
        typeof(T) == typeof(int) ? number
        : typeof(T) == typeof(long) ? (long)number
        : typeof(T) == typeof(string) ? $"value-{number}"
        : null;

    /// <summary>Removes halves, then quarters and so on, each from the end first.</summary>
    private static IEnumerable<object> Fewer<T>(Distinct<T> values)
    {
        for (var size = values.Count / 2; size > 0; size /= 2)
        {
            for (var end = values.Count; end > 0; end -= size)
            {
                yield return new Distinct<T>([.. values.Take(end - size), .. values.Skip(end)]);
            }
        }
    }
}
