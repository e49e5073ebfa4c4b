using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Text;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Checks that permissions.txt, with which the engine's tests compare, is what Apache Kafka does.
/// </summary>
public sealed class KafkaPermissionTests
{
    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafka_requires_the_recorded_permissions()
    {
        var port = KafkaPort.Free(nodeCount: 2);
        await using var kafka = await KafkaNode.Start(
            port, PermissionProbe.Settings("127.0.0.1", port, port + KafkaPort.ControllerDistance));
        using var node = new SocketNode(port);

        var lines = new PermissionProbe(node).Run();

        var actual = Path.Combine(RepositoryFolder.Root, "artifacts", "permissions.txt");
        await File.WriteAllLinesAsync(actual, lines);
        Assert.True(
            lines.SequenceEqual(PermissionProbe.Recorded), $"Kafka's responses differ; they are in {actual}");
    }

    private sealed class SocketNode(int port) : IProbedNode, IDisposable
    {
        private readonly Dictionary<ProbeDoor, TcpClient> _clients = [];
        private readonly BufferPool _buffers = new(0, poison: false);

        public long WallMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        public IResponse? Ask(ProbeDoor door, IRequest request, short version)
        {
            var (stream, writer) = (Open(door), new WireWriter(_buffers));
            RequestFrame.Write(writer, new RequestHeader { ClientId = "probe" }, request, version);
            stream.Write(writer.Written.Span);
            var size = new byte[sizeof(int)];
            if (stream.ReadAtLeast(size, size.Length, throwOnEndOfStream: false) < size.Length)
            {
                _clients[door].Dispose();
                _clients.Remove(door);
                return null;
            }
            var bytes = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            stream.ReadExactly(bytes);
            var reader = new WireReader(bytes);
            ResponseFrame.ReadHeader(ref reader, request.ApiKey, version);
            return ApiCatalogue.ReadResponse(request.ApiKey, ref reader, version);
        }

        public void Until(Func<bool> condition) => Deadline.BlockUntil(condition, static it => it);

        public void Dispose()
        {
            foreach (var client in _clients.Values)
            {
                client.Dispose();
            }
        }

        private NetworkStream Open(ProbeDoor door)
        {
            if (!_clients.TryGetValue(door, out var client))
            {
                var distance = door == ProbeDoor.Admin ? 0 : door == ProbeDoor.Broker
                    ? 1
                    : KafkaPort.ControllerDistance + 1;
                _clients[door] = client =
                    new TcpClient("127.0.0.1", port + distance) { ReceiveTimeout = 60_000 };
                if (door != ProbeDoor.Admin)
                {
                    Ask(door, new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
                    Ask(door, new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(
                        PermissionProbe.Login) }, 1);
                }
            }
            return client.GetStream();
        }
    }
}
