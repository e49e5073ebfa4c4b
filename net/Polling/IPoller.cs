using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace Testbed.Net;

/// <summary>
/// Reports which sockets of a shard are ready. Polling is level-triggered, so an unhandled event is reported
/// again. All methods except <see cref="Wake"/> must be called on the shard thread.
/// </summary>
internal interface IPoller : IDisposable
{
    /// <summary>Starts watching a socket. Returns a slot number that is valid until it is removed.</summary>
    int Add(IPollable target, Socket socket, PollEvents interest);

    void Change(int slot, PollEvents interest);

    /// <summary>
    /// Stops watching a socket and discards its pending events. Call this before closing it.
    /// </summary>
    void Remove(int slot);

    /// <summary>
    /// Waits at most <paramref name="timeoutMs"/> (0: do not block; -1: no timeout) and returns the number of
    /// ready sockets. Returns early, possibly with 0, after <see cref="Wake"/>.
    /// </summary>
    int Wait(int timeoutMs);

    /// <summary>
    /// Gets one result of the last wait. Returns false if the socket has since been removed or the result is
    /// only a wake-up.
    /// </summary>
    bool TryReady(int index, [NotNullWhen(true)] out IPollable? target, out PollEvents events);

    /// <summary>Interrupts the current or the next wait. Thread-safe; does nothing after disposal.</summary>
    void Wake();

    /// <summary>Returns the owners of all watched sockets.</summary>
    IReadOnlyList<IPollable> Targets();
}

/// <summary>The owner of a socket that a poller watches.</summary>
internal interface IPollable
{
    /// <summary>
    /// Called on the shard thread when the socket is ready. The socket's state may have changed since the
    /// poll, which the next socket call reveals.
    /// </summary>
    void OnReady(PollEvents events);

    /// <summary>Called when the shard stops. Closes the socket without notifying the engine.</summary>
    void Abandon();
}

/// <summary>The socket events that a poller watches for or reports.</summary>
[Flags]
internal enum PollEvents
{
    None = 0,
    Readable = 1,
    Writable = 2,

    /// <summary>
    /// The connection was reset or is closed in both directions. Reported even if not requested.
    /// </summary>
    Broken = 4,
}
