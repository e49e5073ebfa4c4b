using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Threading.Tasks;

namespace Habits;

/// <summary>Runs the method that the first argument names, and prints its result.</summary>
public sealed class HabitProgram
{
    public static IEnumerable<string> NamesIn(Type type) => type
        .GetMethods(BindingFlags.Public | BindingFlags.Static)
        .Select(method => $"{type.Name}.{method.Name}");

    private static async Task Main(string[] arguments)
    {
        var names = arguments[0].Split('.');
        var method = Type.GetType($"Habits.{names[0]}")!.GetMethod(names[1])!;
        var start = DateTime.UtcNow;
        var result = method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, null, null);
        await (result as Task ?? Task.CompletedTask);
        Console.WriteLine(
            result is null or Task ? $"took {(DateTime.UtcNow - start).TotalSeconds:0.0} s" : result);
    }
}
