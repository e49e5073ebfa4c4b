using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Programs;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Creates, initializes and disposes the instance of a test's class for one run.</summary>
internal sealed class TestObjects : IDisposable
{
    private readonly Stack<object?> _created = new();

    /// <param name="type">The test's class.</param>
    /// <param name="given">The arguments of its constructor; null to create stand-ins.</param>
    public object Create(Type type, IReadOnlyList<object?>? given)
    {
        var constructor = type.GetConstructors()[0];
        var parameters = constructor.GetParameters();

        // xunit 3 passes its output helper as a function.
        var values =
            given?.Select(static one => one is Func<object> create ? create() : one).Zip(parameters, Fit)
            ?? parameters.Select(one => Own(StandIn.For(one)));
        return Own(constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [.. values], null))!;
    }

    public void Dispose()
    {
        while (_created.TryPop(out var instance))
        {
            using var disposable = instance as IDisposable;
            CallLifetime(instance, "IAsyncLifetime", nameof(IAsyncDisposable.DisposeAsync));
            CallLifetime(instance, nameof(IAsyncDisposable), nameof(IAsyncDisposable.DisposeAsync));
        }
    }

    /// <summary>A rewritten test cannot take a fixture of the original types, so it gets a new one.</summary>
    private object? Fit(object? value, ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        if (value is null || type.IsInstanceOfType(value)
            || AssemblyLoadContext.GetLoadContext(type.Assembly) is not ProgramContext context)
        {
            return value;
        }
        return type.IsEnum ? Enum.ToObject(type, value) : Create(context.Translate(value.GetType()), null);
    }

    private object? Own(object? instance)
    {
        _created.Push(instance);
        CallLifetime(instance, "IAsyncLifetime", "InitializeAsync");
        return instance;
    }

    /// <summary>Finds the method by name, because xunit 2 and 3 declare IAsyncLifetime differently.</summary>
    private static void CallLifetime(object? instance, string contract, string name)
    {
        if (instance?.GetType().GetInterface(contract)?.GetMethod(name) is { } method)
        {
            var result = method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, null, null);
            (result is ValueTask value ? value.AsTask() : (Task)result!).GetAwaiter().GetResult();
        }
    }
}
