using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>
/// A simulated node with the listeners, the user and the authorizer of <see cref="PermissionProbe"/>.
/// </summary>
internal sealed class SecuredNode(params string[] settings) : IProbedNode
{
    public const int GuestPort = NodeBench.BrokerPort + 1;
    public const int ControllerPort = 9192;
    public const string OtherUser =
        "listener.name.guest.plain.sasl.jaas.config=Module required user_guest=secret user_other=x;";

    private readonly Dictionary<ProbeDoor, RawClient> _clients = [];

    public NodeBench Bench { get; } =
        new(1, [.. PermissionProbe.Settings("n1", NodeBench.BrokerPort, ControllerPort), .. settings]);

    public long WallMs => Bench.ClientWallMs;

    public RawClient Client(ProbeDoor door)
    {
        if (_clients.GetValueOrDefault(door) is not { IsOpen: true })
        {
            _clients[door] = door == ProbeDoor.Admin
                ? Bench.Connect()
                : LogIn(door == ProbeDoor.Broker ? GuestPort : ControllerPort + 1);
        }
        return _clients[door];
    }

    public RawClient LogIn(int port = GuestPort)
    {
        var client = Bench.Connect(port);
        Assert.Equal(ErrorCode.None, LogIn(client, PermissionProbe.Login).ErrorCode);
        return client;
    }

    public SaslAuthenticateResponse LogIn(RawClient client, string message, string mechanism = "PLAIN")
    {
        Bench.Ask<SaslHandshakeResponse>(client, new SaslHandshakeRequest { Mechanism = mechanism }, 1);
        return Authenticate(client, message);
    }

    public SaslAuthenticateResponse Authenticate(RawClient client, string message) =>
        Bench.Ask<SaslAuthenticateResponse>(
            client, new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) }, 2);

    public IResponse? Ask(ProbeDoor door, IRequest request, short version)
    {
        var client = Client(door);
        client.Answers.Clear();
        client.Send(request, version, 0);
        Bench.Until(() => client.Answers.Count > 0 || !client.IsOpen);
        if (client.Answers is not [var answer])
        {
            return null;
        }
        var reader = new WireReader(answer);
        ResponseFrame.ReadHeader(ref reader, request.ApiKey, version);
        return ApiCatalogue.ReadResponse(request.ApiKey, ref reader, version);
    }

    /// <summary>Sends a request that is written as in a transcript.</summary>
    public TResponse Ask<TResponse>(string line, ProbeDoor door = ProbeDoor.Broker)
    {
        var (request, version) = PermissionProbe.Parse(line, new(), WallMs);
        return (TResponse)Ask(door, request, version)!;
    }

    /// <summary>Opens connections at the same time, and returns those that the node keeps.</summary>
    public List<RawClient> Connect(int count, int port)
    {
        var clients = Enumerable.Range(0, count)
            .Select(_ => new RawClient(Bench.ClientShard, new("n1", port))).ToList();
        Bench.Until(() => clients.TrueForAll(static one => one.IsOpen || one.Closed is not null));
        Bench.RunForMs(20);
        return clients.FindAll(static one => one.IsOpen);
    }

    public void Until(Func<bool> condition)
    {
        for (var tries = 0; !condition(); tries++)
        {
            Assert.InRange(tries, 0, 100);
            Bench.RunForMs(100);
        }
    }
}
