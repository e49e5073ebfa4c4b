using System;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Replaces the constructor arguments that a test framework would supply.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "Proxies derive from it.")]
internal class StandIn : DispatchProxy
{
    /// <summary>Creates a fixture, or an interface such as ITestOutputHelper that does nothing.</summary>
    public static object? For(ParameterInfo parameter) =>
        parameter.HasDefaultValue ? parameter.DefaultValue
        : parameter.ParameterType.IsInterface ? Create(parameter.ParameterType, typeof(StandIn))
        : Activator.CreateInstance(parameter.ParameterType);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => null;
}
