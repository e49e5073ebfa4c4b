using System;
using System.Reflection;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The calls that the rewriter adds where no member is replaced.</summary>
internal static class Probes
{
    // A single catch block may guard a callback from which no exception must escape. A loop comes back.
    private const int CatchesAfterRunMax = 4;

    public static void OnBranch(int id)
    {
        var fiber = Fiber.Current;
        if (fiber is { HasHung: true })
        {
            // Adds the place to the report, and frees the processor.
            fiber.Process.OnEscape(Fiber.Spins);
            throw new RunOverException(fiber.Process.Stopping);
        }
        fiber?.Process.Branches.Add(id);
    }

    /// <summary>Precedes the use of an object, or of one of its fields.</summary>
    public static void OnAccess(object? owner, string site)
    {
        if (owner is not null && Fiber.Current is { Process.Watcher: { } watcher } fiber)
        {
            watcher.OnAccess(fiber, new MemoryAccess(owner, null, AccessSite.Of(site)));
        }
    }

    public static void OnStaticAccess(string site) => OnAccess(typeof(StaticFields), site);

    public static void OnKeyAccess<TKey>(object? owner, TKey key, string site)
    {
        if (owner is not null && Fiber.Current is { Process.Watcher: { } watcher } fiber)
        {
            watcher.OnAccess(fiber, new MemoryAccess(owner, key, AccessSite.Of(site)));
        }
    }

    /// <summary>Lets a thread be held between a cache's look-up and its factory.</summary>
    public static Func<T, TResult>? WithProbe<T, TResult>(
        object? owner, Func<T, TResult>? factory, string site)
    {
        return factory is null ? null : Create;

        TResult Create(T argument)
        {
            OnAccess(owner, site);
            return factory(argument);
        }
    }

    public static void OnOwnCatch(string place)
    {
        if (ProcessHost.Current is { Calls.IsLive: true } host)
        {
            host.Journal.Tally.Gaps.EnteredCatches.Add(place);
        }
    }

    public static void OnCatch()
    {
        if (Fiber.Current is { Process.IsOver: true } fiber && ++fiber.UnwindCount > CatchesAfterRunMax)
        {
            throw new RunOverException(fiber.Process.Stopping);
        }
    }

    public static MethodBase MethodOf(RuntimeMethodHandle method, RuntimeTypeHandle type) =>
        MethodBase.GetMethodFromHandle(method, type)!;

    /// <summary>Makes the call that a shim has intercepted.</summary>
    public static object? Proceed(MethodBase method, object? self, object?[] arguments) =>
        method is ConstructorInfo constructor
            ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null)
            : method.Invoke(self, BindingFlags.DoNotWrapExceptions, null, arguments, null);
}
