using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Engine.Wire;
using Testbed.Tests.Shared;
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
        var (count, answered) = (MutatedFrames.Count(usual: 3_000), 0L);
        for (var (sent, round) = (0L, 0); sent < count; round++)
        {
            var opening = MutatedFrames.Openings[round % 4];
            using var client = new TcpClient("127.0.0.1", port + 1) { ReceiveTimeout = 20_000 };
            client.LingerState = new LingerOption(enable: true, 0);    // frees the port at once
            var stream = client.GetStream();
            Assert.True(opening.All(frame => IsAnswered(stream, frame)), "a correct login has failed");
            for (var isAnswered = true; isAnswered; sent++)
            {
                var frame = frames.Next(isLoggedIn: opening.Length == 2);
                isAnswered = IsAnswered(stream, frame);
                answered += isAnswered ? 1 : 0;
                Assert.True(!isAnswered || opening.Length == 2 || MutatedFrames.IsOfLogin(frame));
            }
        }

        Assert.InRange(answered, count / 20, count);
        var peak = File.ReadLines($"/proc/{broker.ProcessId}/status")
            .First(static it => it.Contains("VmHWM"));
        output.WriteLine($"{count} frames, {answered} responses, {peak}");
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    private static CommandLine Limited(CommandLine command) => command with
    {
        Environment = new Dictionary<string, string>(command.Environment)
        {
            ["DOTNET_GCHeapHardLimit"] = "0x8000000",
        },
    };

    private static bool IsAnswered(NetworkStream stream, byte[] frame)
    {
        try
        {
            stream.Write(frame);
            var size = new byte[sizeof(int)];
            if (stream.ReadAtLeast(size, size.Length, throwOnEndOfStream: false) < size.Length)
            {
                return false;
            }
            stream.ReadExactly(new byte[BinaryPrimitives.ReadInt32BigEndian(size)]);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
