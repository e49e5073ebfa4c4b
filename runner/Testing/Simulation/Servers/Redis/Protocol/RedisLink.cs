using System;
using System.IO;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A logged-in connection to a real Redis. Its methods block in real time.</summary>
internal sealed class RedisLink : IDisposable
{
    private readonly RealLink _link;

    /// <exception cref="IOException">The server cannot be reached, or refuses the login.</exception>
    public RedisLink(ServerAddress address, bool isResp3 = false)
    {
        _link = Fiber.AwaitServer(() => new RealLink(address.EndPoint));
        string[] login = address is { User: "", Password: "" }
            ? []
            : ["AUTH", address.User is "" ? "default" : address.User, address.Password];
        try
        {
            Hello = Demand(["HELLO", isResp3 ? "3" : "2", .. Array.ConvertAll(login, RedisWords.FromText)]);
            Demand("SELECT", address.Database);
        }
        catch (IOException)
        {
            _link.Dispose();
            throw;
        }
    }

    /// <summary>The server's description of itself.</summary>
    public RespValue Hello { get; }

    public RespValue Ask(params string[] words) => Fiber.AwaitServer(() =>
    {
        _link.Send(RespValue.Strings(words).ToBytes(isResp3: false));
        RespValue? response;
        while ((response = RespValue.Take(_link.Received)) is null)
        {
            if (!_link.Pump(RealLink.PatienceMs))
            {
                throw new IOException($"it gave no response to {words[0]}");
            }
        }
        return response;
    });

    /// <summary>Sends a command of the bridge itself, which must not fail.</summary>
    public RespValue Demand(params string[] words)
    {
        var response = Ask(words);
        if (response.IsError)
        {
            // The error for an unknown command repeats the arguments, which may hold a password.
            throw new IOException($"it refused {words[0]}: {response.Text!.Split(", with args")[0]}");
        }
        return response;
    }

    public void Dispose() => _link.Dispose();
}
