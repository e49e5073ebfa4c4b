using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Checks the arguments of client calls, with the exceptions of Confluent.Kafka.</summary>
internal static class Arguments
{
    public static string Name(string? name) =>
        name ?? throw new ArgumentException("The name of a topic or group must not be null.", nameof(name));

    public static List<T> NotEmpty<T>(this IEnumerable<T> items) => items.ToList() is [_, ..] all
        ? all
        : throw new ArgumentException("Pass one or more items.", nameof(items));

    public static bool HasDuplicates<T>(this IEnumerable<T> items) => !items.All(new HashSet<T>().Add);

    public static void RefuseOperationTimeout(TimeSpan? timeout)
    {
        if (timeout is not null)
        {
            throw Errors.Invalid("librdkafka has no OperationTimeout for this call. Use RequestTimeout.");
        }
    }
}
