using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Relays the start of a connection to PostgreSQL: the choice of TLS, and the login.</summary>
/// <remarks><code>length int32 | version or request code, 2 x int16 | parameters</code></remarks>
internal sealed class PostgresStartup(TappedLink link, TlsChoice tls)
{
    private const byte Sasl = 10;

    private static readonly TimeSpan PieceWait = TimeSpan.FromMilliseconds(200);

    private bool _hasDeclined;

    /// <summary>The message with which the server has ended its last turn.</summary>
    private PostgresMessage? _last;

    public static async Task<bool> IsNext(LinkEnd client)
    {
        // A client may send the length by itself. In another protocol, these bytes may be a whole request.
        if (client.Unread is [0, 0, _, _] && await client.Arrival.EndsWithin(PieceWait))
        {
            await client.Receive();
        }
        return AsksForEncryption(client.Unread) || IsLogin(client.Unread);
    }

    /// <summary>Returns the protocol of the following bytes.</summary>
    public async Task<ServerProtocol> Follow()
    {
        try
        {
            while (AsksForEncryption(link.Client.Unread))
            {
                if (await Negotiate(link.Client.Take(8)))
                {
                    return ServerProtocol.Encrypted;
                }
                await link.Client.Require(8);
            }
            if (link.Client.Unread is not [0, 0, _, _, 0, 3, ..])
            {
                return ServerProtocol.Unknown;    // such as a CancelRequest
            }
            await Login(await link.Client.Read(BinaryPrimitives.ReadInt32BigEndian(link.Client.Unread)));
            while (_last!.Type == BackendCode.Authentication)
            {
                await Login((await RelayedPostgres.Read(link.Client)).Bytes);
            }
            return ServerProtocol.Postgres;
        }
        catch (IOException) when (_hasDeclined)
        {
            tls.OnPlainLoginFailed();
            throw;
        }
    }

    private static bool AsksForEncryption(ReadOnlySpan<byte> bytes) =>
        bytes is [0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f or 0x30, ..];

    /// <summary>Kafka's Metadata request begins with the same bytes, but has no user.</summary>
    private static bool IsLogin(ReadOnlySpan<byte> bytes) =>
        bytes is [0, 0, _, _, 0, 3, 0, _, >= (byte)'A', ..] && bytes.IndexOf("user\0"u8) > 0;

    /// <summary>
    /// Returns whether the client encrypts what follows. The relay cannot stand in for Kerberos.
    /// </summary>
    private async Task<bool> Negotiate(byte[] request)
    {
        const byte TlsCode = 0x2f;
        byte[] answer = [];
        await link.Call(new(ServerProtocol.Postgres, "a request for TLS", ""), async _ =>
        {
            await link.Server.Send(request);
            answer = await link.Server.Read(1);
            _hasDeclined = request[^1] == TlsCode && answer[0] == 'S' && tls.TryDecline();
            if (_hasDeclined)
            {
                await link.BeginTlsToServer();
                answer = [(byte)'N'];
            }
            return new(answer);
        });
        return answer[0] != 'N';
    }

    /// <summary>A client without TLS refuses an offer to bind its login to the channel.</summary>
    private byte[] WithoutChannelBinding(byte[] messages)
    {
        var offer = "SCRAM-SHA-256-PLUS\0"u8;
        var at = messages.AsSpan().IndexOf(offer);
        if (!_hasDeclined || at < 0 || messages is not [(byte)'R', _, _, _, _, 0, 0, 0, Sasl, ..])
        {
            return messages;
        }
        byte[] rest = [.. messages[..at], .. messages[(at + offer.Length)..]];
        BinaryPrimitives.WriteInt32BigEndian(rest.AsSpan(1), rest.Length - 1);
        return rest;
    }

    private Task Login(byte[] request) => link.Call(new(ServerProtocol.Postgres, "a login", ""), async _ =>
    {
        const int Ok = 0, SaslFinal = 12;
        await link.Server.Send(request);
        var messages = new List<PostgresMessage>();
        do
        {
            _last = await RelayedPostgres.Read(link.Server);
            messages.Add(_last);
        }
        while (_last.Type is not (BackendCode.Ready or BackendCode.Error or BackendCode.Authentication)
            || (_last.Type == BackendCode.Authentication && _last.Fields().BigInt() is Ok or SaslFinal));

        // These errors are about a missing database, a starting server and too many clients.
        if (_hasDeclined && _last.ErrorCode() is not (null or "3D000" or "57P03" or "53300"))
        {
            tls.OnPlainLoginFailed();
        }
        return new(WithoutChannelBinding(PostgresMessage.Join(messages)), _last.ErrorCode());
    });
}
