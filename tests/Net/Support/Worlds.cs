using Xunit;

namespace Testbed.Tests.Net;

/// <summary>Both ways to run a shard: with what this system offers, and with what every system has.</summary>
internal static class Worlds
{
    public static TheoryData<bool> All => new() { false, true };

    public static TheoryData<Transport> Transports =>
        new() { Transport.Epoll, Transport.Portable, Transport.Pipelines };
}

/// <summary>The ways in which a shard can drive its sockets.</summary>
public enum Transport
{
    Epoll,
    Portable,
    Pipelines,
}
