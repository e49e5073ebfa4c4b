using System;
using System.Buffers.Binary;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>Asks a controller one thing, as an admin client would, and waits for the answer.</summary>
internal static class QuorumClient
{
    private const long TimeoutMs = 10_000;

    public static TResponse Ask<TResponse>(World world, NodeId client, NetworkAddress to, IRequest request)
        where TResponse : class, IResponse
    {
        var version = ApiCatalogue.Of(request.ApiKey).HighestStableVersion;
        Peer? peer = null;
        world.AddNode(client, shard =>
        {
            var writer = new WireWriter(shard.Buffers);
            RequestFrame.Write(writer, new RequestHeader { CorrelationId = 1 }, request, version);
            peer = new Peer(shard)
            {
                Reaction = (self, what) =>
                {
                    if (what == "opened")
                    {
                        self.Send(writer.Written.Span);
                    }
                },
            };
            shard.Network.Connect(to, peer, 0, shard.Now.PlusMs(TimeoutMs));
        });
        var isAnswered = world.RunWhile(() => !HasResponse(peer), world.Now.PlusMs(TimeoutMs));
        Assert.True(isAnswered, $"{world.Violation}");
        var reader = new WireReader(peer!.Received.ToArray().AsMemory(sizeof(int)));
        ResponseFrame.ReadHeader(ref reader, request.ApiKey, version);
        return (TResponse)ApiCatalogue.ReadResponse(request.ApiKey, ref reader, version);
    }

    private static bool HasResponse(Peer? peer) =>
        peer is { Received: { Count: > sizeof(int) } bytes }
        && bytes.Count == sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(bytes.ToArray());
}
