using System;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;

namespace Testbed.Tests.Shared;

/// <summary>
/// Chooses ports for a Kafka that its launcher starts. Kafka binds them seconds later, so they lie below
/// 32768. From there on, Linux may give a port to any outgoing connection in the meantime.
/// </summary>
internal static class KafkaPort
{
    /// <summary>The distance from a broker's port to its controller's port in the launcher.</summary>
    public const int ControllerDistance = 101;

    private const int FirstPort = 20_000;
    private const int BlockPorts = 128;
    private const int BlockCount = 64;

    // Each call takes the next block, so that clusters of one test process never share a port.
    private static int _block = Random.Shared.Next(BlockCount);

    /// <summary>
    /// Returns the first of <paramref name="nodeCount"/> consecutive free ports. The controllers' ports are
    /// free too.
    /// </summary>
    public static int Free(int nodeCount = 1)
    {
        for (var attempt = 0; attempt < BlockCount; attempt++)
        {
            var port = FirstPort + (Interlocked.Increment(ref _block) % BlockCount * BlockPorts);
            var controllers = Enumerable.Range(port + ControllerDistance, nodeCount);
            if (Enumerable.Range(port, nodeCount).Concat(controllers).All(IsFree))
            {
                return port;
            }
        }
        throw new InvalidOperationException($"no free ports for Kafka from {FirstPort} on");
    }

    private static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
