using System;
using System.Net.Sockets;

namespace Testbed.Net;

/// <summary>
/// Reserves the last file descriptors below the process limit. Accepted connections must leave some for
/// files, because a log stalls if it cannot open its next segment, whereas a client can reconnect. Files must
/// leave some for the .NET runtime, which aborts the process if it has none for a new thread. Linux allocates
/// the lowest free number, so a new descriptor's number shows how many remain.
/// </summary>
internal sealed class Descriptors
{
    // Connections may use only descriptor numbers below this value.
    private readonly long _connectionsEnd = long.MaxValue;
    private readonly long _filesEnd = long.MaxValue;

    /// <summary>
    /// Reads the soft limit, which .NET has already raised as far as allowed. Reserves nothing if the limit
    /// is unreadable or infinite.
    /// </summary>
    public Descriptors(bool portable)
    {
        if (!portable
            && LinuxCalls.GetLimit(LinuxCalls.DescriptorsLimit, out var limit) == 0
            && limit.Soft <= int.MaxValue)
        {
            KeptFromConnections = Math.Clamp(
                (int)limit.Soft / NetLimits.DescriptorsPerKept,
                NetLimits.KeptDescriptorsMin,
                NetLimits.KeptDescriptorsMax);
            _connectionsEnd = (long)limit.Soft - KeptFromConnections;
            _filesEnd = (long)limit.Soft - NetLimits.RuntimeDescriptors;
        }
    }

    public int KeptFromConnections { get; }

    /// <summary>Further descriptors that other parts of the process need. Any thread may set it.</summary>
    public int Reserved { get; set; }

    public bool MayKeep(Socket accepted) => accepted.Handle < _connectionsEnd - Reserved;

    /// <summary>
    /// Returns false if only the descriptors reserved for the runtime are free. Thread-safe.
    /// </summary>
    public bool HasOneForFile()
    {
        if (_filesEnd == long.MaxValue)
        {
            return true;
        }
        using var next = LinuxCalls.EventCreate(0, LinuxCalls.EventNonBlockingCloseOnExec);
        return !next.IsInvalid && next.DangerousGetHandle() < _filesEnd - Reserved;
    }
}
