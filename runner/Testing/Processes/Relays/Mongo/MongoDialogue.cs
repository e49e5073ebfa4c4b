using System;
using System.Buffers.Binary;
using System.IO;
using System.Text;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Relays a connection to MongoDB. A request is one command.</summary>
internal sealed class MongoDialogue(TappedLink link)
{
    private const int HeaderBytes = 16;
    private const int MessageBytesMax = 48_000_000;

    /// <summary>Whether the bytes begin with a request that is not compressed.</summary>
    public static bool IsStart(ReadOnlySpan<byte> bytes) =>
        bytes is [_, _, _, _, _, _, _, _, 0, 0, 0, 0, _, _, _, _, ..]
        && BsonCodec.SizeOf(bytes) is > HeaderBytes and <= MessageBytesMax
        && CodeOf(bytes) is MongoOpCode.Query or MongoOpCode.Message;

    /// <summary>Returns when the next bytes are no such request.</summary>
    public async Task Follow()
    {
        while (true)
        {
            if (await link.NextSender() == link.Server)
            {
                // The server streams its state to a driver's monitor.
                await link.Client.Send(await Read(link.Server));
                continue;
            }
            await link.Client.Require(HeaderBytes);
            if (!IsStart(link.Client.Unread))
            {
                return;
            }
            await Call(await Read(link.Client));
        }
    }

    private static MongoOpCode CodeOf(ReadOnlySpan<byte> bytes) =>
        (MongoOpCode)BinaryPrimitives.ReadInt32LittleEndian(bytes[(HeaderBytes - sizeof(int))..]);

    private static async Task<byte[]> Read(LinkEnd from)
    {
        await from.Require(HeaderBytes);
        return await from.Read(Math.Max(BsonCodec.SizeOf(from.Unread), HeaderBytes));
    }

    private static MongoMessage Parse(byte[] bytes)
    {
        var queue = new ByteQueue();
        queue.Add(bytes);
        try
        {
            return MongoMessage.Take(queue)!;
        }
        catch (Exception error) when (error is ArgumentException or IndexOutOfRangeException)
        {
            throw new InvalidDataException("The message of MongoDB is malformed.", error);
        }
    }

    private static ServerReply ReplyOf(byte[] bytes) => new(bytes, MongoFailures.NameOf(Parse(bytes).Body));

    private Task Call(byte[] bytes)
    {
        var message = Parse(bytes);
        var command = new SentMongo(message.Body);
        var canFail = message is { WantsResponse: true, Code: MongoOpCode.Message } && command.CanFail;

        // Replay lines name a command by the shape that its bytes would have in an unknown protocol.
        var shape = OpaqueDialogue.ShapeOf(Encoding.Latin1.GetString(bytes));
        shape = shape is "" ? command.Name : shape;
        var request = new ServerRequest(ServerProtocol.Mongo, command.Shown, shape)
        {
            CanFail = canFail,
            CanFailInPart = canFail && command is { IsInTransaction: false, Statements.Count: > 0 },
            CanFailAfterEffect = canFail
                && command.AwaitsSecondaries
                && command is { IsCommit: true } or { IsWrite: true, IsInTransaction: false },
            Changes = command.IsWrite || command.IsCommit,
        };
        return link.Call(request, Perform, FailAfterEffect);

        async Task<ServerReply> Perform(CallFailure? failure)
        {
            if (failure is { } how)
            {
                var isInPart = how == ServerFailures.InPart && request.CanFailInPart;
                return ReplyOf(message.Response(await (isInPart ? FailInPart(command) : Fail(command, how))));
            }
            await link.Server.Send(bytes);
            return message.WantsResponse ? ReplyOf(await Read(link.Server)) : new([]);
        }

        ServerReply FailAfterEffect(ServerReply reply) =>
            ReplyOf(message.Response(MongoFailures.WithConcernError(Parse(reply.Bytes).Body, command)));
    }

    /// <summary>Puts the server into the state that the error implies.</summary>
    private async Task<BsonFields> Fail(SentMongo command, CallFailure how)
    {
        if (command is { IsInTransaction: true, IsCommit: false })
        {
            await Ask(command.Abort());
        }
        return MongoFailures.Of(command, how);
    }

    private async Task<BsonFields> FailInPart(SentMongo command)
    {
        var refused = (command.Statements.Count - 1) / 2;
        var answer = command.Without(refused) is { } rest ? await Ask(rest) : MongoFailures.NoWrite(command);
        return MongoFailures.WithWriteError(answer, command, refused);
    }

    private async Task<BsonFields> Ask(BsonFields command)
    {
        await link.Server.Send(MongoMessage.Request(command));
        return Parse(await Read(link.Server)).Body;
    }
}
