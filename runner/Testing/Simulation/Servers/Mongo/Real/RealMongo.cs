using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// One run's part of a real MongoDB. It translates the names of databases and sessions, and removes all that
/// the run has created.
/// </summary>
internal sealed class RealMongo(ServerLease lease) : IDisposable
{
    private const int PollMs = 10;

    private readonly OrderedDictionary<string, string> _databases = [];    // the real name of each
    private readonly Dictionary<string, BsonFields> _sessions = [];    // the real lsid of each
    private readonly Dictionary<string, object?> _sessionIds = [];     // by their real ids
    private SharedMongoUser? _user;
    private MongoLink? _link;

    public bool IsShared => !lease.Address.IsPrivate;

    /// <summary>Takes commands that have the real names.</summary>
    public MongoLink Link => _link!;

    /// <summary>The server's response to hello at the start of the run.</summary>
    public BsonFields Hello { get; private set; } = new();

    /// <summary>The databases that the run has named, also if they do not exist.</summary>
    public IEnumerable<string> Databases => _databases.Keys;

    public static BsonFields Majority => BsonFields.Of("w", "majority");

    /// <summary>Makes a new server the only member of a replica set, which transactions need.</summary>
    public static BsonFields AwaitPrimary(MongoLink link, ServerAddress address)
    {
        var hello = link.Demand(MongoLink.Admin, BsonFields.Of("hello", 1));
        if (!hello.Has("setName"))
        {
            var member = new BsonFields { ["_id"] = 0, ["host"] = MongoLauncher.MemberOf(address) };
            link.Demand(MongoLink.Admin, BsonFields.Of("replSetInitiate", new BsonFields
            {
                ["_id"] = MongoLauncher.SetName,
                ["members"] = BsonFields.ListOf(member),
                ["writeConcernMajorityJournalDefault"] = false,
            }));
        }
        for (var ms = 0; !hello.IsTrue("isWritablePrimary"); ms += PollMs)
        {
            Thread.Sleep(PollMs);
            hello = ms < RealLink.PatienceMs
                ? link.Demand(MongoLink.Admin, BsonFields.Of("hello", 1))
                : throw new IOException("MongoDB has not become the primary of its replica set.");
        }
        return hello;
    }

    public void Open()
    {
        _link = new MongoLink(lease.Address.EndPoint);
        if (IsShared)
        {
            _user = new SharedMongoUser(lease.Address);
            _user.CreateAndLogIn(_link);
        }
        Hello = AwaitPrimary(_link, lease.Address);
    }

    /// <summary>Sends a command that has the programs' names. Changes its body.</summary>
    public BsonFields Send(MongoCommand command)
    {
        var body = command.Body;
        body.Change<BsonFields>("lsid", RealSessionOf);
        body.Documents("nsInfo").ForEach(one => one.Change<string>("ns", RealNamespaceOf));
        if (command.Name == "renamecollection")
        {
            body.Change<string>(body.FirstName, RealNamespaceOf);
            body.Change<string>("to", RealNamespaceOf);
        }
        if (command.OutputStage is { } stage && MongoCommand.OutputOf(stage) is BsonFields target)
        {
            target.Change<string>("db", RealNameOf);
        }
        var isOfServer = command.Kind is MongoCommandKind.Commit or MongoCommandKind.Abort
            || command.Name is "renamecollection" or "bulkwrite"
            || command.ChangeStream?.IsTrue("allChangesForCluster") == true;
        var database = command.Place.Database;
        return Link.Send(isOfServer && database == MongoLink.Admin ? database : RealNameOf(database), body);
    }

    /// <inheritdoc cref="Send(MongoCommand)"/>
    public BsonFields Send(string database, BsonFields body)
    {
        body["$db"] = database;
        return Send(new MongoCommand(body));
    }

    /// <summary>Seeded ids recur in later runs, and the server would take their writes for retries.</summary>
    public BsonFields RealSessionOf(BsonFields session)
    {
        if (!_sessions.TryGetValue($"{session["id"]}", out var real))
        {
            real = BsonFields.Of("id", BsonScalar.Uuid(Guid.NewGuid().ToByteArray(bigEndian: true)));
            _sessions.Add($"{session["id"]}", real);
            _sessionIds.Add($"{real["id"]}", session["id"]);
        }
        return real;
    }

    public object? SessionIdOf(BsonScalar realId) => _sessionIds.GetValueOrDefault($"{realId}");

    /// <summary>Puts the programs' names of databases into a namespace or a message.</summary>
    public string WithOwnNames(string text) => _databases.Where(static one => one.Key != one.Value)
        .Aggregate(text, static (done, one) => done.Replace(one.Value, one.Key, StringComparison.Ordinal));

    public void Dispose()
    {
        try
        {
            RemoveAll();
        }
        catch (IOException)
        {
            lease.Discard();    // the run has reported the failure, unless it came after the verdict
        }
        _link?.Dispose();
        _user?.Dispose();
        lease.Dispose();
    }

    private string RealNamespaceOf(string text)
    {
        var place = MongoPlace.Parse(text);
        return $"{place with { Database = RealNameOf(place.Database) }}";
    }

    /// <summary>The server's own databases get stand-ins, because they cannot be dropped.</summary>
    private string RealNameOf(string database)
    {
        if (!_databases.TryGetValue(database, out var real))
        {
            var isOfServer = database is MongoLink.Admin or "local" or "config";
            real = _user?.GrantDatabase(_databases.Count) ?? (isOfServer ? $"testbed_{database}" : database);
            _databases.Add(database, real);
        }
        return real;
    }

    private void RemoveAll()
    {
        if (_sessions.Count > 0)
        {
            // Ends their transactions and cursors. An empty list would stand for all sessions of the user.
            Link.Demand(MongoLink.Admin, BsonFields.Of("killSessions", BsonFields.ListOf(_sessions.Values)));
            Link.Demand(MongoLink.Admin, BsonFields.Of("endSessions", BsonFields.ListOf(_sessions.Values)));
        }
        foreach (var real in _databases.Values)
        {
            Link.Demand(real, new() { ["dropDatabase"] = 1, ["writeConcern"] = Majority });
        }
        _user?.Drop();
    }
}
