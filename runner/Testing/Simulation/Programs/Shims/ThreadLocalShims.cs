using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Keeps the values of a ThreadLocal with the program's threads.</summary>
[Replaces(typeof(ThreadLocal<>))]
internal static class ThreadLocalShims
{
    private static ProgramThreads Threads => ProgramProcess.Current.Threads;

    public static T get_Value<T>(ThreadLocal<T> self)
    {
        if (!get_IsValueCreated(self))
        {
            set_Value(self, PrivateFields.FactoryOf(self) is { } create ? create() : default!);
        }
        return ((StrongBox<T>)Threads.Current.Slot(self)!).Value!;
    }

    public static void set_Value<T>(ThreadLocal<T> self, T value) =>
        Threads.Current.Slot(self) = new StrongBox<T>(value);

    public static bool get_IsValueCreated<T>(ThreadLocal<T> self) => Threads.Current.Slot(self) is not null;

    public static IList<T> get_Values<T>(ThreadLocal<T> self) =>
        [.. Threads.All.Select(one => one.Slot(self)).OfType<StrongBox<T>>()
            .Select(static box => box.Value!)];
}
