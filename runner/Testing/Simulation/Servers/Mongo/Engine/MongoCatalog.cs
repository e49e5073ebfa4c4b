using System;
using System.IO.Hashing;
using System.Linq;
using System.Text;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Describes the server and its databases, without the facts that differ between runs.</summary>
internal sealed class MongoCatalog(RealMongo real, MongoClock clock, MongoCollections collections)
{
    private const string HelloFields = "max*|minWireVersion|logicalSessionTimeoutMinutes|readOnly|ok";
    private const string StableFigures = "db|ns|collections|views|objects|count|indexes|nindexes|capped|max"
        + "|maxSize|size|dataSize|avgObjSize|scaleFactor|ok";

    private BsonFields Build => field ??= real.Link.Demand(MongoLink.Admin, BsonFields.Of("buildInfo", 1));

    private string Release => string.Join('.', Build.Text("version").Split('.').Take(2));

    public static BsonScalar UuidOf(string collection) =>
        BsonScalar.Uuid(XxHash128.Hash(Encoding.UTF8.GetBytes(collection)));

    /// <summary>Answers a command of the kind Local.</summary>
    public BsonFields Describe(MongoCommand command, BridgedSession session) => command.Name switch
    {
        "hello" or "ismaster" => Hello(command, session),
        "buildinfo" => Only(Build, "version*|gitVersion|modules|bits|maxBsonObjectSize|ok"),
        "serverstatus" => new()
        {
            ["host"] = session.Dialed.Host,
            ["version"] = Build["version"],
            ["process"] = "mongod",
            ["localTime"] = clock.Date,
            ["ok"] = 1.0,
        },
        "connectionstatus" => MongoReplies.Ok(("authInfo", new BsonFields
        {
            ["authenticatedUsers"] = BsonFields.ListOf(), ["authenticatedUserRoles"] = BsonFields.ListOf(),
        })),
        "getparameter" => MongoReplies.Ok(("featureCompatibilityVersion", BsonFields.Of("version", Release))),
        "replsetgetstatus" => SetStatus(session.Dialed),
        _ => MongoReplies.Ok(),
    };

    /// <summary>Answers a command of the kind Catalog.</summary>
    public BsonFields List(MongoCommand command)
    {
        if (command.Name == "listdatabases")
        {
            return Databases(command.Body.Document("filter") ?? new());
        }
        command.Body.Remove("cursor");    // the server then gives all in one batch
        var reply = real.Send(command);
        if (reply.Document("cursor") is not { } cursor)
        {
            reply.Change<string>(reply.Has("db") ? "db" : "ns", real.WithOwnNames);
            return reply.IsTrue("ok") ? WithoutSizes(reply) : reply;
        }
        var entries = MongoReplies.BatchOf(reply);
        if (command.Name == "listcollections")
        {
            entries.Sort(static (one, other) => string.CompareOrdinal(one.Text("name"), other.Text("name")));
            entries.ForEach(
                one => one.Document("info")?.Change<object>("uuid", _ => UuidOf(one.Text("name"))));
        }
        entries.ForEach(static index => MongoExpiry.Mirror(index));
        cursor["firstBatch"] = BsonFields.ListOf(entries);
        cursor.Change<string>("ns", real.WithOwnNames);
        return reply;
    }

    private static BsonFields Only(BsonFields document, string names)
    {
        var part = new BsonFields();
        part.Items.AddRange(document.Items.Where(one => Wildcards.Match(names, one.Name)));
        return part;
    }

    /// <summary>The sizes of files depend on the real time of checkpoints.</summary>
    private static BsonFields WithoutSizes(BsonFields figures)
    {
        var stable = Only(figures, StableFigures);
        Only(figures, "*Size").Items.ForEach(one => stable[one.Name] ??= 0);
        return stable;
    }

    /// <summary>
    /// Without a topologyVersion, drivers poll. Without a compressor, they send plain bytes.
    /// </summary>
    private BsonFields Hello(MongoCommand command, BridgedSession session)
    {
        var hello = Only(real.Hello, HelloFields);
        hello[command.Name == "hello" ? "isWritablePrimary" : "ismaster"] = true;
        hello["helloOk"] = true;
        hello["secondary"] = false;
        hello["setName"] = MongoLauncher.SetName;
        hello["setVersion"] = 1;
        hello["hosts"] = BsonFields.ListOf($"{session.Dialed}");
        hello["primary"] = $"{session.Dialed}";
        hello["lastWrite"] = BsonFields.Of("lastWriteDate", clock.Date);
        hello["localTime"] = clock.Date;
        hello["connectionId"] = session.Number;
        return hello;
    }

    private BsonFields SetStatus(ListenAddress address)
    {
        const int Primary = 1;
        var member = new BsonFields
        {
            ["_id"] = 0,
            ["name"] = $"{address}",
            ["health"] = 1.0,
            ["state"] = Primary,
            ["stateStr"] = "PRIMARY",
            ["optimeDate"] = clock.Date,
            ["self"] = true,
        };
        return MongoReplies.Ok(
            ("set", MongoLauncher.SetName),
            ("date", clock.Date),
            ("myState", Primary),
            ("members", BsonFields.ListOf(member)));
    }

    private BsonFields Databases(BsonFields filter)
    {
        var all = collections.All().Select(static place => place.Database)
            .Union([MongoLink.Admin, "config", "local"])
            .Order(StringComparer.Ordinal)
            .Select(
                static name => new BsonFields { ["name"] = name, ["sizeOnDisk"] = 0L, ["empty"] = false });
        var source = BsonFields.Of("$documents", BsonFields.ListOf(all));
        var reply = real.Send(MongoLink.Admin, new()
        {
            ["aggregate"] = 1,
            ["pipeline"] = BsonFields.ListOf(source, BsonFields.Of("$match", filter)),
            ["cursor"] = BsonFields.Of("batchSize", int.MaxValue),
        });
        var found = BsonFields.ListOf(MongoReplies.BatchOf(reply));
        return reply.IsTrue("ok") ? new() { ["databases"] = found, ["totalSize"] = 0L, ["ok"] = 1.0 } : reply;
    }
}
