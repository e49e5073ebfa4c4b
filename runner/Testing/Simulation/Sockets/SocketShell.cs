using System;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>
/// The Socket that a program holds. No constructor runs, so it has no handle, and a member without a shim
/// cannot reach the real network.
/// </summary>
internal sealed class SocketShell() : Socket(null!)
{
    public SimulatedSocket Inner { get; private set; } = null!;

    public static SocketShell Of(SimulatedSocket inner)
    {
        var shell = Blank<SocketShell>();
        shell.Inner = inner;
        return shell;
    }

    /// <summary>Creates an object without its constructor and its finalizer.</summary>
    [SuppressMessage("Usage", "CA1816", Justification = "It owns nothing.")]
    public static T Blank<T>()
    {
        var blank = RuntimeHelpers.GetUninitializedObject(typeof(T));
        GC.SuppressFinalize(blank);
        return (T)blank;
    }

    [SuppressMessage("Usage", "CA2215", Justification = "It has no handle.")]
    protected override void Dispose(bool disposing) => Inner.Close();
}
