using System;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Gives each start of a program its own locks for types and literal strings. All starts share these objects,
/// so a kill inside such a lock would block the next start. The filter runs before those of
/// <see cref="WaitShims"/>, because of its name.
/// </summary>
internal static class TypeLockShims
{
    /// <summary>A library whose static fields are shared needs a shared lock for them.</summary>
    [FiltersArgument("obj", "System.Threading.Monitor::*")]
    public static object? OfThisStart(object? gate, string site) =>
        (gate is Type || (gate is string text && ReferenceEquals(string.IsInterned(text), text)))
        && ProgramProcess.Current is { Program: not null } process
        && !RewriteScope.SharesStatics(site.Split(' ')[^1])
            ? process.TypeLocks.GetOrAdd(gate, static _ => new object())
            : gate;
}
