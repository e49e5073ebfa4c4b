using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Tests.Engine.Wire;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Damages requests of all APIs and the messages of logins.</summary>
internal sealed class MutatedFrames(int seed)
{
    private static readonly byte[][] Requests =
    [
        .. PermissionProbe.Requests.Select(static line => PermissionProbe.Parse(line, new(), 0))
            .Select(static one => Body(one.Request, one.Version)),
    ];

    private static readonly byte[][] OfLogins =
    [
        Body(new ApiVersionsRequest { ClientSoftwareName = "a", ClientSoftwareVersion = "1" }, 3),
        Handshake("PLAIN"),
        Message("\0guest\0wrong"),
        Message("n,,n=guest,r=abc"),
        Message("n,a=guest,n=id,r=abc,tokenauth=true"),
        Message("c=biws,r=abc,p=AAAA"),
    ];

    private readonly Random _random = new(seed);

    /// <summary>What a connection sends first: nothing, a handshake, or the two frames of a login.</summary>
    public static IReadOnlyList<byte[][]> Openings { get; } =
    [
        [],
        [Frame(Handshake("SCRAM-SHA-256"))],
        [Frame(Handshake("PLAIN"))],
        [Frame(Handshake("PLAIN")), Frame(Message(PermissionProbe.Login))],
    ];

    public static string[] Settings { get; } =
        ["sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256", "connection.failed.authentication.delay.ms=0"];

    /// <summary>The number of frames that a test sends.</summary>
    public static long Count(long usual) => Environment.GetEnvironmentVariable("MUTATED_FRAMES") is { } text
        ? long.Parse(text, CultureInfo.InvariantCulture)
        : usual;

    /// <summary>Whether a peer that has not logged in may get a response to this frame.</summary>
    public static bool IsOfLogin(byte[] frame) => frame is [_, _, _, _, 0, var key, ..]
        && (ApiKey)key is ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate;

    /// <summary>Returns a frame with a correct size prefix.</summary>
    public byte[] Next(bool isLoggedIn)
    {
        var bodies = _random.Next(10) < (isLoggedIn ? 1 : 7) ? OfLogins : Requests;
        return Frame(Mutation.Of(bodies[_random.Next(bodies.Length)], _random));
    }

    private static byte[] Handshake(string name) => Body(new SaslHandshakeRequest { Mechanism = name }, 1);

    private static byte[] Message(string text) =>
        Body(new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(text) }, 2);

    private static byte[] Frame(byte[] body) =>
        [.. BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(body.Length)), .. body];

    private static byte[] Body(IRequest request, short version)
    {
        var writer = new WireWriter(new BufferPool(0, poison: false));
        RequestFrame.Write(writer, new RequestHeader { ClientId = "" }, request, version);
        return writer.Written[sizeof(int)..].ToArray();
    }
}
