using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Engine.Wire;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Sends mutated frames over sockets to a node with a heap of 128 MiB.</summary>
public sealed class MutatedFrameTests(ITestOutputHelper output)
{
    [Fact]
    public async Task The_node_survives_and_answers_only_logins_of_unknown_peers()
    {
        var (port, frames) = (KafkaPort.Free(nodeCount: 2), new MutatedFrames(TestSeed.Next(output)));
        var settings = PermissionProbe.Settings("127.0.0.1", port, port + KafkaPort.ControllerDistance);
        await using var broker =
            await BrokerProcess.StartAt(Limited, [.. settings, .. MutatedFrames.Settings]);
        var tally = new FrameTally(usual: 20_000, output, () => ResidentBytes(broker.ProcessId));
        while (!tally.IsComplete)
        {
            Converse(port + 1, frames, tally);
        }

        tally.AssertManyAnswered();
        tally.AssertSteadyMemory();
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    private static long ResidentBytes(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64;
    }

    private static CommandLine Limited(CommandLine command) => command with
    {
        Environment = new Dictionary<string, string>(command.Environment)
        {
            ["DOTNET_GCHeapHardLimit"] = "0x8000000",
        },
    };

    /// <summary>Uses one connection until a frame gets no response. A logged-in peer pipelines.</summary>
    private static void Converse(int port, MutatedFrames frames, FrameTally tally)
    {
        var (opening, mutated, isLoggedIn) = frames.NextConnection(ApiListeners.Broker);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.LingerState = new LingerOption(enable: true, 0);    // frees the port at once
        socket.Connect(IPAddress.Loopback, port);
        using var responses = new BufferedStream(new NetworkStream(socket));
        socket.ReceiveTimeout = 20_000;
        foreach (var frame in opening)
        {
            socket.Send(frame);
            Assert.True(IsAnswered(responses), "a correct login has failed");
        }
        // A fetch may rightly wait for days, but an unknown peer has nothing to wait for.
        socket.ReceiveTimeout = isLoggedIn ? 10 : 1_000;
        foreach (var batch in mutated.Chunk(isLoggedIn ? 50 : 1))
        {
            socket.Send([.. batch.Select(static it => new ArraySegment<byte>(it))], SocketFlags.None, out _);
            if (!batch.All(frame => tally.Add(frame, isLoggedIn, IsAnswered(responses))))
            {
                return;
            }
        }
    }

    private static bool IsAnswered(Stream responses)
    {
        try
        {
            var size = new byte[sizeof(int)];
            if (responses.ReadAtLeast(size, size.Length, throwOnEndOfStream: false) < size.Length)
            {
                return false;
            }
            responses.ReadExactly(new byte[BinaryPrimitives.ReadInt32BigEndian(size)]);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
