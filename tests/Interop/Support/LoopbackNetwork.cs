using System;
using System.Threading;

namespace Testbed.Tests.Interop;

/// <summary>
/// Gives each node an address in 127.0.0.0/8, which needs no setup on Linux. A cluster's ports must be known
/// before its nodes start, and separate addresses keep those ports free.
/// </summary>
internal sealed class LoopbackNetwork : IClusterNetwork
{
    // The networks of one process follow each other, because random ones sometimes meet.
    private static int _last = Random.Shared.Next(10 * 256, 200 * 256);

    private readonly int _number = Interlocked.Increment(ref _last);

    public string AddressOf(int node) => $"127.{_number / 256}.{_number % 256}.{node}";

    public CommandLine At(int place, CommandLine command) => command;
}
