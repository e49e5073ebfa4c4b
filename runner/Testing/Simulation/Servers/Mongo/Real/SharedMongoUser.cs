using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The user of one run on the server in TESTBED_MONGO. It has rights only on databases that start with its
/// random name, so the server itself protects all other data.
/// </summary>
internal sealed class SharedMongoUser(ServerAddress address) : IDisposable
{
    private const string Prefix = "testbed_run_";
    private const string CreatedAt = "testbedCreatedAt";
    private const int WireVersionMin = 17;    // MongoDB 6.0

    private readonly MongoLink _admin = new(address.EndPoint);
    private string? _name;    // null until the user exists

    /// <exception cref="IOException">The server does not fit, and the message says why.</exception>
    public void CreateAndLogIn(MongoLink link)
    {
        var nowMs = CheckServer();
        _admin.LogIn(address);
        RemoveLeftovers(beforeMs: nowMs - TimeSpan.MillisecondsPerDay);
        var login = NewLogin(Prefix + RandomNumberGenerator.GetHexString(16, lowercase: true));
        _admin.Demand(MongoLink.Admin, new()
        {
            ["createUser"] = login.User,
            ["pwd"] = login.Password,
            ["roles"] = BsonFields.ListOf(),
            ["customData"] = BsonFields.Of(CreatedAt, nowMs),
        });
        _name = login.User;
        link.LogIn(login);
    }

    /// <summary>Returns the name of a new database that the user may read, write and drop.</summary>
    public string GrantDatabase(int number)
    {
        var database = $"{_name}_{number:D4}";
        var roles = BsonFields.ListOf(
            new BsonFields { ["role"] = "readWrite", ["db"] = database },
            new BsonFields { ["role"] = "dbAdmin", ["db"] = database });
        _admin.Demand(MongoLink.Admin, new() { ["grantRolesToUser"] = _name, ["roles"] = roles });
        return database;
    }

    public void Drop()
    {
        if (_name is not null)
        {
            _admin.Demand(MongoLink.Admin, BsonFields.Of("dropUser", _name));
        }
    }

    public void Dispose() => _admin.Dispose();

    /// <summary>Call before the login. Returns the server's time.</summary>
    private long CheckServer()
    {
        var hello = _admin.Demand(MongoLink.Admin, BsonFields.Of("isMaster", 1));
        if (hello.Number("maxWireVersion") < WireVersionMin)
        {
            throw new IOException("It is older than MongoDB 6.0.");
        }
        if (!hello.Has("setName") || !hello.IsTrue("ismaster"))
        {
            throw new IOException("It is not the primary of a replica set, which transactions and change "
                + "streams need. Start it with --replSet, and run rs.initiate().");
        }
        var unasked = _admin.Send(Prefix, BsonFields.Of("listCollections", 1));
        if (MongoReplies.CodeOf(unasked) != MongoCode.Unauthorized)
        {
            throw new IOException("It checks no permissions, so nothing would protect its other data. Start "
                + "it with --keyFile, and give the URL a user with the role root.");
        }
        return address.User is ""
            ? throw new IOException("The URL has no user. Give it one with the role root.")
            : ((BsonScalar)hello["localTime"]!).Number;
    }

    /// <summary>Removes the users and the databases of tests that were killed.</summary>
    private void RemoveLeftovers(long beforeMs)
    {
        var filter = new BsonFields
        {
            ["user"] = BsonFields.Of("$regex", $"^{Prefix}[0-9a-f]{{16}}$"),
            [$"customData.{CreatedAt}"] = BsonFields.Of("$lt", beforeMs),
        };
        var found = _admin.Demand(MongoLink.Admin, new() { ["usersInfo"] = 1, ["filter"] = filter });
        foreach (var user in found.Documents("users"))
        {
            var name = user.Text("user");
            var databases = user.Documents("roles").Select(static role => role.Text("db"))
                .Where(database => database.StartsWith($"{name}_", StringComparison.Ordinal));
            foreach (var database in databases.Distinct())
            {
                _admin.Send(database, BsonFields.Of("dropDatabase", 1));
            }
            _admin.Send(MongoLink.Admin, BsonFields.Of("dropUser", name));    // another run may be faster
        }
    }

    private ServerAddress NewLogin(string name) => address with
    {
        User = name, Password = RandomNumberGenerator.GetHexString(32), Database = MongoLink.Admin,
    };
}
