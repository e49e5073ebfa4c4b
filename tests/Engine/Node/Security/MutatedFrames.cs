using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Tests.Engine.Node.Transcripts;
using Testbed.Tests.Engine.Wire;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Damages requests of all APIs and the messages of logins.</summary>
/// <param name="seed">Decides all frames.</param>
/// <param name="topicId">The id of the topic that the requests name.</param>
internal sealed class MutatedFrames(int seed, Uuid topicId = default)
{
    private const int ReadableInARow = 100;
    private const int HeaderBytes = 8;

    private static readonly byte[][] OfLogins =
    [
        Body(new ApiVersionsRequest { ClientSoftwareName = "a", ClientSoftwareVersion = "1" }, 3),
        Handshake("PLAIN"),
        Message("\0guest\0wrong"),
        Message("n,,n=guest,r=abc"),
        Message("n,a=guest,n=id,r=abc,tokenauth=true"),
        Message("c=biws,r=abc,p=AAAA"),
    ];

    private static readonly byte[] Plain = Frame(Handshake("PLAIN"));
    private static readonly byte[][] Login = [Plain, Frame(Message(PermissionProbe.Login))];
    private static readonly byte[][][] Openings =
        [[], [], [Frame(Handshake("SCRAM-SHA-256"))], [Plain], Login];

    private readonly Random _random = new(seed);
    private readonly Dictionary<(int Request, int At), int> _failures = [];
    private readonly byte[][] _requests =
        [.. PermissionProbe.Requests.SelectMany(it => Bodies(it, topicId))];

    public static string[] Settings { get; } =
        ["sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256", "connection.failed.authentication.delay.ms=0"];

    /// <summary>
    /// Returns the correct frames that open a connection, and the mutated frames that follow. Most damage
    /// closes the connection, so a logged-in peer begins with frames that decode.
    /// </summary>
    public (byte[][] Opening, IEnumerable<byte[]> Mutated, bool IsLoggedIn) NextConnection(
        ApiListeners listener)
    {
        var opening = Openings[_random.Next(Openings.Length)];
        return (opening, Mutated(listener, opening == Login), opening == Login);
    }

    /// <summary>Returns a frame that passes the decoder, so that its odd values reach a handler.</summary>
    public byte[] NextReadable(ApiListeners listener)
    {
        while (true)
        {
            var request = _random.Next(_requests.Length);
            var original = _requests[request];
            if (!ApiCatalogue.Of((ApiKey)original[1]).Listeners.HasFlag(listener))
            {
                continue;
            }
            var body = original;
            for (var tries = _random.Next(2, 9); tries > 0; tries--)
            {
                body = Overwritten(request, body);
            }
            if (!body.AsSpan().SequenceEqual(original))
            {
                return Frame(body);
            }
        }
    }

    /// <summary>
    /// Returns the body with one change, or unchanged if the result does not decode. A failed decode is slow,
    /// so a place is tried less often each time that it fails.
    /// </summary>
    private byte[] Overwritten(int request, byte[] body)
    {
        var at = _random.Next(HeaderBytes, body.Length);
        var failures = _failures.GetValueOrDefault((request, at));
        if (_random.Next(1 + failures) > 0)
        {
            return body;
        }
        var changed = body.AsSpan().ToArray();
        Mutation.Overwrite(changed.AsSpan(at), _random);
        var isReadable = IsReadable(changed);
        _failures[(request, at)] = isReadable ? failures / 2 : Math.Min(failures + 8, 64);
        return isReadable ? changed : body;
    }

    private IEnumerable<byte[]> Mutated(ApiListeners listener, bool isLoggedIn)
    {
        for (var left = isLoggedIn ? ReadableInARow : 0; left > 0; left--)
        {
            yield return NextReadable(listener);
        }
        while (true)
        {
            var bodies = _random.Next(10) < (isLoggedIn ? 1 : 7) ? OfLogins : _requests;
            yield return Frame(Mutation.Of(bodies[_random.Next(bodies.Length)], _random));
        }
    }

    private static bool IsReadable(byte[] body)
    {
        try
        {
            var reader = new WireReader(body);
            var header = RequestFrame.ReadHeader(ref reader);
            ApiCatalogue.ReadRequest((ApiKey)header.RequestApiKey, ref reader, header.RequestApiVersion);
            return true;
        }
        catch (MalformedMessageException)
        {
            return false;
        }
    }

    /// <summary>Encodes a request in every version that can hold its fields.</summary>
    private static List<byte[]> Bodies(string line, Uuid topicId)
    {
        var (names, bodies) = (new IdNames(), new List<byte[]>());
        var (request, _) = PermissionProbe.Parse(line.Replace("\"T\"", $"\"{names.Of(topicId)}\""), names, 0);
        var api = ApiCatalogue.Of(request.ApiKey);
        for (var version = api.LowestVersion; version <= api.HighestStableVersion; version++)
        {
            try
            {
                bodies.Add(Body(request, version));
            }
            catch (InvariantException)
            {
                // Another version has the field.
            }
        }
        return bodies;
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
