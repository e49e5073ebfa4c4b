using System;
using System.Globalization;
using System.IO;
using System.Net;
using System.Text;
using Testbed.Client;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A connection to a real MongoDB. Each method blocks, and throws IOException if it fails.</summary>
internal sealed class MongoLink(EndPoint server) : IDisposable
{
    public const string Admin = "admin";

    private readonly RealLink _link = new(server);

    /// <summary>Returns the response, which may be an error.</summary>
    public BsonFields Send(string database, BsonFields command)
    {
        command["$db"] = database;
        _link.Send(MongoMessage.Request(command));
        while (true)
        {
            if (MongoMessage.Take(_link.Received) is { } response)
            {
                return response.Body;
            }
            if (!_link.Pump(RealLink.PatienceMs))
            {
                _link.Shut();    // a late response would be taken for that of the next command
                throw new IOException($"MongoDB has not answered the command {command.FirstName}.");
            }
        }
    }

    /// <summary>Sends a command that must succeed.</summary>
    public BsonFields Demand(string database, BsonFields command)
    {
        var reply = Send(database, command);
        return MongoReplies.ErrorOf(reply) is { } error
            ? throw new IOException($"MongoDB has refused {command.FirstName}: {error.Text("errmsg")}")
            : reply;
    }

    /// <summary>Logs in by RFC 7677.</summary>
    public void LogIn(ServerAddress login)
    {
        var scram = ScramMechanism.Sha256;
        var first = $"n={ScramText.Escape(login.User)},r={Guid.NewGuid():N}";
        var started = Demand(login.Database, new()
        {
            ["saslStart"] = 1,
            ["mechanism"] = scram.Name,
            ["options"] = BsonFields.Of("skipEmptyExchange", true),
            ["payload"] = PayloadOf($"n,,{first}"),
        });
        var challenge = Encoding.UTF8.GetString(((BsonScalar)started["payload"]!).Payload);
        var iterations = int.Parse(ScramText.Value(challenge, "i")!, CultureInfo.InvariantCulture);
        var salted = scram.Salt(login.Password, ScramText.Bytes(challenge, "s"), iterations);
        var last = $"c=biws,r={ScramText.Value(challenge, "r")}";
        var proof = Convert.ToBase64String(scram.Proof(salted, $"{first},{challenge},{last}"));
        Demand(login.Database, new()
        {
            ["saslContinue"] = 1,
            ["conversationId"] = started["conversationId"],
            ["payload"] = PayloadOf($"{last},p={proof}"),
        });
    }

    public void Dispose() => _link.Dispose();

    private static BsonScalar PayloadOf(string text) => BsonScalar.Binary(Encoding.UTF8.GetBytes(text));
}
