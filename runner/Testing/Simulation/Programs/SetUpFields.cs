using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Stage;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Gives a test's rewritten copy the plain values that its set-up has stored in the original's static fields.
/// </summary>
internal sealed class SetUpFields
{
    private const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private const string Advice = "The test runs as a rewritten copy. It gets only plain values, such as "
        + "strings and numbers, from the static fields of the test project. Create other objects in the test "
        + "or in its constructor. Give values to a program through ProgramOptions.";

    private static readonly Type[] PlainTypes =
    [
        typeof(string), typeof(decimal), typeof(Guid), typeof(Uri), typeof(TimeSpan), typeof(DateTime),
        typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly),
    ];

    private static readonly ConcurrentDictionary<FieldInfo, object?> LastValues = new();
    private static readonly ConcurrentDictionary<FieldInfo, bool> Written = new();

    private readonly HashSet<FieldInfo> _missed = [];    // the run has read these without getting their value
    private readonly HashSet<FieldInfo> _collections = [];    // the run has used the copy's own

    /// <summary>The copy has its own collection, so it misses what the set-up adds to the original.</summary>
    public static void BeforeOwnCollection(RuntimeFieldHandle handle) =>
        ProcessHost.Of(ServiceProcess.Current)?.Parts.Get(static () => new SetUpFields())._collections
            .Add(FieldInfo.GetFieldFromHandle(handle));

    public static void BeforeWrite(RuntimeFieldHandle handle) =>
        Written[FieldInfo.GetFieldFromHandle(handle)] = true;

    public static void BeforeRead(RuntimeFieldHandle handle)
    {
        var field = FieldInfo.GetFieldFromHandle(handle);
        if (Written.ContainsKey(field))
        {
            return;
        }
        _ = field.GetValue(null);    // runs the static constructor of the copy inside the simulation
        var given = Fiber.Outside(() => OriginalValue(field));
        if (given is Enum && (Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) is
            { IsEnum: true } type)
        {
            given = Enum.ToObject(type, given);
        }
        else if (given is not null && !IsPlain(given.GetType()))
        {
            ProcessHost.Of(ServiceProcess.Current)?.Parts.Get(static () => new SetUpFields())._missed
                .Add(field);
            return;
        }
        lock (LastValues)
        {
            var own = field.GetValue(null);
            if (Equals(LastValues.GetOrAdd(field, own), own))
            {
                field.SetValue(null, LastValues[field] = given);
            }
            else
            {
                BeforeWrite(handle);    // the copy has written through a reference
            }
        }
    }

    /// <summary>Names the fields whose missing values may have made a run fail.</summary>
    public static IEnumerable<string> Warnings(PartSet parts, string failure)
    {
        var used = parts.Get(static () => new SetUpFields());
        var missed = used._missed.Where(static field => field.GetValue(null) is null);
        if (NamesOf(missed.Concat(FilledInPrograms(parts, failure))) is [_, ..] names)
        {
            yield return $"Filled outside the simulation, but null inside it: {names}. {Advice}";
        }
        var smaller = used._collections
            .Where(static one => CountOf(OriginalValue(one)) > CountOf(one.GetValue(null)));
        if (NamesOf(smaller) is [_, ..] collections)
        {
            yield return $"Filled outside the simulation, but not inside it: {collections}. The test runs as "
                + "a rewritten copy, which runs its own initializers. Declare the field without a value and "
                + "without readonly, and let the set-up assign it.";
        }
    }

    private static string NamesOf(IEnumerable<FieldInfo> fields) => CallWords.List(fields
        .Select(static field => $"{field.DeclaringType!.Name}.{field.Name.TrimStart('<').Split('>')[0]}")
        .Order(StringComparer.Ordinal));

    private static int? CountOf(object? collection) =>
        collection?.GetType().GetProperty(nameof(List<>.Count))?.GetValue(collection) as int?;

    /// <summary>Skips types with a static constructor, because reading a field would run it.</summary>
    private static IEnumerable<FieldInfo> FilledInPrograms(PartSet parts, string failure) =>
        from assembly in ProgramContext.Outer.Assemblies
        where Wildcards.Match("*NullReference*|*ArgumentNull*", failure)
        let name = assembly.GetName().Name!
        let build = ProgramRun.Of(parts).Tests?.Build
        where build?.IsProject(name) == true && !RewriteScope.IsShared(name)
            && build.Find(name) is { IsTestCode: false }
        from type in LoadableTypes(assembly)
        where type is { TypeInitializer: null, ContainsGenericParameters: false, Name: not ['<', ..] }
        from field in type.GetFields(Static)
        where !field.IsLiteral && !field.FieldType.IsValueType && field.GetValue(null) is not null
        select field;

    private static IEnumerable<Type> LoadableTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException error)
        {
            return error.Types.OfType<Type>();
        }
    }

    private static object? OriginalValue(FieldInfo copy)
    {
        var name = copy.Module.Assembly.FullName;
        var original = ProgramContext.Outer.Assemblies.FirstOrDefault(one => one.FullName == name)
            ?.GetType(copy.DeclaringType!.FullName!)?.GetField(copy.Name, Static);
        try
        {
            return (original ?? copy).GetValue(null);
        }
        catch (Exception error) when (error is TargetInvocationException or TypeInitializationException)
        {
            return copy.GetValue(null);    // the static constructor works only inside the simulation
        }
    }

    /// <summary>Other objects have the original's types, or would run code that is not rewritten.</summary>
    private static bool IsPlain(Type type) => type.IsPrimitive || PlainTypes.Contains(type)
        || (type.IsArray && IsPlain(type.GetElementType()!))
        || (type is { Namespace: "System.Collections.Generic", IsGenericType: true }
            && type.GenericTypeArguments.All(IsPlain));
}
