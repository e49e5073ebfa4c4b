using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Remembers, over all starts of a program, what the test has replaced in it.</summary>
internal sealed class TestOverrides
{
    private readonly Dictionary<(Type Class, object? Key, int Nth), object> _fakes = [];
    private bool _areServicesReplaced;

    public bool AreSettingsRead { get; set; }

    public static TestOverrides Of(ProgramProcess program)
    {
        var byService = program.Host.Parts.Get(static () => new Dictionary<string, TestOverrides>());
        return byService.GetValueOrDefault(program.Host.Name) ?? (byService[program.Host.Name] = new());
    }

    /// <summary>Runs a test. Throws if one of its options has had no effect on a program.</summary>
    public static void RunAndCheck(IReadOnlyList<IRunService> services, Action test)
    {
        try
        {
            test();
        }
        catch (Exception error) when (Unused(services) is { } cause)
        {
            throw new InvalidOperationException($"{cause} The test failed with: {error.Message}", error);
        }
        if (Unused(services) is { } words)
        {
            throw new InvalidOperationException(words);
        }
    }

    /// <summary>Runs the test's ConfigureServices, and returns the registrations that it has added.</summary>
    public List<ServiceDescriptor> Apply(Action<IServiceCollection> configure, IServiceCollection services)
    {
        _areServicesReplaced = true;
        var (before, added) = (services.ToHashSet(), new List<ServiceDescriptor>());
        var seen = new List<Type>();
        configure(services);
        for (var index = 0; index < services.Count; index++)
        {
            if (!before.Contains(services[index]))
            {
                added.Add(services[index] = Lasting(services[index], configure.Method.Module, seen));
            }
        }
        return added;
    }

    private static string? Unused(IReadOnlyList<IRunService> services) => services
        .Select(static service => ProgramProcess.Of(service.Host?.Process))
        .OfType<ProgramProcess>()
        .Select(Unused)
        .FirstOrDefault(static words => words is not null);

    private static string? Unused(ProgramProcess program) => (program.Options, Of(program)) switch
    {
        ({ ConfigureServices: not null }, { _areServicesReplaced: false }) =>
            $"ConfigureServices had no effect on {program.Host.Name}, which has built neither a host nor a "
                + "ServiceCollection. Choose its fakes through Arguments or Variables.",
        ({ Settings.Count: > 0 }, { AreSettingsRead: false }) =>
            $"Settings had no effect on {program.Host.Name}, which has read no IConfiguration. Use "
                + "Arguments or Variables.",
        _ => null,
    };

    /// <summary>A singleton of the test's own class stands for a server, and outlives a crash.</summary>
    private ServiceDescriptor Lasting(ServiceDescriptor given, Module test, List<Type> seen)
    {
        var (instance, type) = given.IsKeyedService
            ? (given.KeyedImplementationInstance, given.KeyedImplementationType)
            : (given.ImplementationInstance, given.ImplementationType);
        type ??= instance?.GetType();
        if (given.Lifetime != ServiceLifetime.Singleton || type?.Module != test
            || type.GetInterface("IHostedService") is not null || (instance is null && !NeedsNothing(type)))
        {
            return given;
        }
        seen.Add(type);
        var key = (type, given.ServiceKey, seen.Count(one => one == type));
        var fake = _fakes.GetValueOrDefault(key) ?? (_fakes[key] = instance ?? type.New());
        return new ServiceDescriptor(given.ServiceType, given.ServiceKey, fake);
    }

    private static bool NeedsNothing(Type type) =>
        !type.ContainsGenericParameters && type.GetConstructors() is [var only] && only.GetParameters() is [];
}
