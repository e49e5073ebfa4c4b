using System;

namespace Testbed.Tests.Interop;

/// <summary>
/// Gives each node an address in 127.0.0.0/8, which needs no setup on Linux. A cluster's ports must be known
/// before its nodes start, and separate addresses keep those ports free.
/// </summary>
internal sealed class LoopbackNetwork : IClusterNetwork
{
    private readonly string _prefix = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(256)}";

    public string AddressOf(int node) => $"{_prefix}.{node}";

    public CommandLine At(int place, CommandLine command) => command;
}
