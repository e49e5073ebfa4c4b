using System;
using System.Globalization;
using System.Reflection;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Uses types of which a program has its own copies, and which this library cannot name.</summary>
internal static class LateBound
{
    private const BindingFlags Flags =
        BindingFlags.Public | BindingFlags.Instance | BindingFlags.DoNotWrapExceptions;

    public static Type TypeOf(string assembly, string name) =>
        ProgramProcess.Current.Load(assembly).GetType(name, throwOnError: true)!;

    public static object New(this Type type, params object?[] arguments) =>
        Activator.CreateInstance(type, Flags, null, arguments, CultureInfo.InvariantCulture)!;

    /// <summary>Calls a public method. A property's methods are "get_Name" and "set_Name".</summary>
    public static object? CallMethod(this object target, string name, params object?[] arguments) =>
        target.GetType().InvokeMember(
            name, Flags | BindingFlags.InvokeMethod, null, target, arguments, CultureInfo.InvariantCulture);

    /// <summary>Reads a property of an interface, also if the type implements it explicitly.</summary>
    public static object ValueOf(this object target, string face, string property) =>
        target.GetType().GetInterface(face)!.GetProperty(property)!
            .GetValue(target, Flags, null, null, CultureInfo.InvariantCulture)!;
}
