using System;
using System.IO;
using System.Threading.Tasks;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Relays the start of a connection to MySQL or MariaDB, and learns its capabilities.</summary>
internal sealed class MySqlLogin(TappedLink link, TlsChoice tls)
{
    private const long Protocol41 = 1 << 9;
    private const long Tls = 1 << 11;
    private const byte TlsRequestBytes = 32;

    /// <summary>Compression with zlib, results without metadata, and compression with zstd.</summary>
    private const long Unreadable = (1 << 5) | (1 << 25) | (1 << 26);

    private long _capabilities;
    private bool _isTryingPlain;

    /// <summary>Set if only the connection to the server has TLS.</summary>
    private MySqlPassword? _password;

    // The sides count the messages of a login differently, because some go to only one of them.
    private byte _clientSequence;
    private byte _serverSequence;

    /// <summary>Whether an EOF packet follows the definitions of columns.</summary>
    public bool HasEof => (_capabilities & (1 << 24)) == 0;

    public bool HasQueryAttributes => (_capabilities & (1 << 27)) != 0;

    public static bool IsGreeting(ReadOnlySpan<byte> bytes) =>
        bytes is [> 32, 0, 0, 0, 10, >= (byte)'0' and <= (byte)'9', ..];

    /// <summary>Returns the protocol of the following bytes.</summary>
    public async Task<ServerProtocol> Follow()
    {
        await Greet();
        try
        {
            await link.Client.Require(8);
            var wanted = new FieldCursor(link.Client.Unread[..8].ToArray(), 4).Little(4);
            _capabilities &= wanted;
            if ((wanted & Tls) != 0 && link.Client.Unread is [<= TlsRequestBytes, 0, 0, ..])
            {
                return ServerProtocol.Encrypted;
            }
            var login = await MySqlPacket.Read(link.Client);
            login.Payload[1] &= unchecked((byte)~(Tls >> 8));    // PyMySQL sets it also in a plain login
            _serverSequence = login.Sequence;
            if (_password is not null)
            {
                login.Payload[1] |= (byte)(Tls >> 8);
                await SendToServer(login.Payload[..Math.Min(login.Payload.Length, TlsRequestBytes)]);
                await link.BeginTlsToServer();
            }
            await Relay(login);
            _isTryingPlain = false;
            return (_capabilities & (Protocol41 | Unreadable)) == Protocol41
                ? ServerProtocol.MySql
                : ServerProtocol.Unknown;
        }
        catch (IOException) when (_isTryingPlain)
        {
            tls.OnPlainLoginFailed();
            throw;
        }
    }

    /// <summary>Relays a later login on the same connection.</summary>
    public Task ChangeUser(MySqlPacket first)
    {
        _serverSequence = first.Sequence;
        return Relay(first);
    }

    /// <summary>Relays turns until the server accepts or rejects the user.</summary>
    private async Task Relay(MySqlPacket first)
    {
        var last = await Turn(first);
        while (last.Payload is not [0 or 0xff, ..])
        {
            // A plugin may send several messages in a row, as caching_sha2_password does.
            if (await link.NextSender() == link.Server)
            {
                last = await ReadFromServer();
                await link.Client.Send(ForClient(last.Payload));
                continue;
            }
            var next = await MySqlPacket.Read(link.Client);
            var needsKey = MySqlPassword.IsAskedFor(last) && _password is not null;
            last = await Turn(needsKey ? await ReadPassword(next) : next);
        }
    }

    private async Task<MySqlPacket> ReadPassword(MySqlPacket request)
    {
        if (!MySqlPassword.AsksForKey(request))
        {
            throw new IOException("The client has the server's key, so only the server can read its "
                + "password.");
        }
        _clientSequence = request.NextSequence;
        await link.Client.Send(ForClient(MySqlPassword.KeyMessage()));
        var encrypted = await MySqlPacket.Read(link.Client);
        return encrypted with { Payload = _password!.Decrypt(encrypted.Payload) };
    }

    private byte[] ForClient(byte[] payload) => new MySqlPacket(_clientSequence++, payload).ToBytes();

    private Task SendToServer(byte[] payload) =>
        link.Server.Send(new MySqlPacket(_serverSequence++, payload).ToBytes());

    private async Task<MySqlPacket> ReadFromServer()
    {
        var packet = await MySqlPacket.Read(link.Server);
        _serverSequence = packet.NextSequence;
        _password = _password?.After(packet);
        return packet;
    }

    /// <remarks><code>
    /// 10 | version text | id int32 | salt, 8 bytes | 0 | capabilities int16 | 3 bytes | capabilities int16
    ///    | 11 bytes | salt, 12 more bytes
    /// </code></remarks>
    private async Task Greet()
    {
        var greeting = await MySqlPacket.Read(link.Server);
        var fields = greeting.Fields();
        fields.Text();
        var salt = fields.Take(13)[4..12].ToArray();
        _capabilities = fields.Little(2);
        _isTryingPlain = (_capabilities & Tls) != 0 && tls.TryDecline();
        if (_isTryingPlain)
        {
            greeting.Payload[fields.Position - 1] ^= (byte)(Tls >> 8);
        }
        fields.Take(3);
        _capabilities |= fields.Little(2) << 16;
        if (_isTryingPlain)
        {
            _password = new([.. salt, .. fields.Take(23)[11..]]);
        }
        await link.Client.Send(greeting.ToBytes());
    }

    private async Task<MySqlPacket> Turn(MySqlPacket request)
    {
        MySqlPacket? reply = null;
        await link.Call(new(ServerProtocol.MySql, "a login", ""), async _ =>
        {
            _clientSequence = request.NextSequence;
            await SendToServer(request.Payload);
            reply = await ReadFromServer();
            if (_isTryingPlain && reply.Failure is not (null or "error 1049"))    // an unknown database
            {
                tls.OnPlainLoginFailed();
            }
            return new(ForClient(reply.Payload), reply.Failure);
        });
        return reply!;
    }
}
