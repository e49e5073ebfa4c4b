using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Carries out the commands of all connections on the real server, one at a time.</summary>
internal sealed class MongoEngine
{
    private const string ClusterTime = "atClusterTime";

    private static readonly Regex RealIds = new(
        @"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}( - \S{43}=)?|Timestamp\(\d+, \d+\)|\b82[0-9A-F]{18,}",
        RegexOptions.ExplicitCapture,
        Regex.InfiniteMatchTimeout);

    private readonly RealMongo _real;
    private readonly MongoClock _clock;
    private readonly SeededQueries _queries;
    private readonly SeededWrites _writes;
    private readonly MongoExpiry _expiry;
    private readonly Action _changed;

    /// <param name="real">The open server.</param>
    /// <param name="server">Gives the virtual time and the seed.</param>
    /// <param name="changed">Called when a waiting command may be able to go on.</param>
    public MongoEngine(RealMongo real, BridgedServer server, Action changed)
    {
        (_real, _changed) = (real, changed);
        var random = server.Random("mongo");
        _clock = new MongoClock(() => server.NowMicroseconds / 1_000, TimeOf(real.Hello));
        _queries = new SeededQueries(_clock, random);
        _writes = new SeededWrites(_clock, _queries, random);
        _expiry = new MongoExpiry(server, command => Run(command, server.Host).Reply);
        Transactions = new MongoTransactions(real, server) { Ended = changed };
        Cursors = new MongoCursors(real, _clock);
        Collections = new MongoCollections(real);
        Catalog = new MongoCatalog(real, _clock, Collections);
    }

    public MongoTransactions Transactions { get; }

    public MongoCursors Cursors { get; }

    public MongoCollections Collections { get; }

    public MongoCatalog Catalog { get; }

    /// <summary>Leaves the command as it is, so that it can be tried again.</summary>
    public MongoOutcome Run(MongoCommand command, ProcessHost client)
    {
        Transactions.OnArrived(command);
        var prepared = Prepare(command);
        if (!command.IsInTransaction && Transactions.BlockersOf(prepared) is [_, ..] blockers)
        {
            return new(Reply: null, blockers);
        }
        var reply = command.Kind switch
        {
            MongoCommandKind.Catalog => Catalog.List(prepared),
            MongoCommandKind.More => Cursors.More(prepared),
            MongoCommandKind.Close => Cursors.Close(prepared),
            _ => Cursors.Send(prepared),
        };
        if (command.IsInTransaction)
        {
            Transactions.OnAnswered(command, reply, client);
        }
        if (Commits(command))
        {
            var databases = command.Places.Select(static one => one.Database).Distinct();
            _clock.OnWritten(TimeOf(reply), MongoReplies.CountOf(reply) ?? 1, [.. databases]);
            Collections.OnCommitted(command);
            CheckWriteConcern(command, reply);
            _changed();
        }
        return new(Stabilize(reply), Blockers: []);
    }

    /// <summary>Replaces the real times and ids in a response, and returns it.</summary>
    public BsonFields Stabilize(BsonFields reply)
    {
        var now = BsonScalar.Timestamp(_clock.Current);
        reply.Remove("electionId", "opTime", "topologyVersion", "$clusterTime", "operationTime");
        (reply.Document("cursor") ?? reply).Change<BsonScalar>(ClusterTime, _ => now);
        MongoExpiry.Mirror(reply, "expireAfterSeconds_old");
        MongoExpiry.Mirror(reply, "expireAfterSeconds_new");
        reply.Change<string>("ns", _real.WithOwnNames);
        var results = reply.IsTrue("nErrors") ? MongoReplies.BatchOf(reply) : reply.Documents("writeErrors");
        foreach (var result in results.Append(reply))
        {
            result.Change<string>("errmsg", StableText);
        }
        reply["$clusterTime"] = BsonFields.Of("clusterTime", now);
        reply["operationTime"] = now;
        return reply;
    }

    private static long TimeOf(BsonFields reply) => (reply["operationTime"] as BsonScalar)?.Number ?? 0;

    private static bool Commits(MongoCommand command) => command is { Kind: MongoCommandKind.Commit }
        or { Kind: MongoCommandKind.Write or MongoCommandKind.Schema, IsInTransaction: false };

    /// <summary>Any number of members fits, because the real replica set may have them.</summary>
    private static void CheckWriteConcern(MongoCommand command, BsonFields reply)
    {
        if (command.Body.Document("writeConcern")?["w"] is string mode and not ("majority" or ""))
        {
            MongoErrors.AddConcernError(
                reply,
                MongoCode.UnknownReplWriteConcern,
                $"No write concern mode named '{mode}' found in replica set configuration");
        }
    }

    /// <summary>The key at the end of a message is the program's own data.</summary>
    private string StableText(string message)
    {
        const string Key = "dup key:";
        var parts = _real.WithOwnNames(message).Split(Key, 2);
        parts[0] = RealIds.Replace(parts[0], "...");
        return string.Join(Key, parts);
    }

    private MongoCommand Prepare(MongoCommand given)
    {
        var command = given.Copy();
        var body = command.Body;
        body.Remove("$clusterTime", "$readPreference", "maxTimeMS", "writeConcern", "commitQuorum");
        if (Commits(command))
        {
            // Each later read sees the write then, whatever its read concern is.
            body["writeConcern"] = RealMongo.Majority;
        }
        body.Document("readConcern")?.Remove("afterClusterTime");
        body.Document("readConcern")?.Change<BsonScalar>(
            ClusterTime, time => BsonScalar.Timestamp(_clock.RealStartOf(time.Number + 1) - 1));
        if (command.Kind == MongoCommandKind.Schema)
        {
            _expiry.Rewrite(command);
        }
        else
        {
            _queries.Rewrite(body, Collections.IsTimeSeries(command.Place));
        }
        command.Writes.ForEach(write => _writes.Rewrite(write, one => HasMatch(one, Transactions.Of(given))));
        return command;
    }

    /// <summary>
    /// An invalid filter must not abort the transaction here, so it is tried outside first.
    /// </summary>
    private bool HasMatch(MongoWrite write, MongoTransaction? transaction)
    {
        var (database, collection) = write.Place;
        var find = new BsonFields { ["find"] = collection, ["filter"] = write.Filter, ["limit"] = 1 };
        find.Items.AddRange(write.Fields.Items.Where(static one => one.Name == "collation"));
        var found = _real.Send(database, find);
        if (transaction is not null && found.IsTrue("ok"))
        {
            found = _real.Send(database, transaction.Join(find));
        }
        return MongoReplies.BatchOf(found) is not [];
    }
}

/// <summary>The result of one try of a command.</summary>
/// <param name="Reply">Null if the command must wait, and has had no effect.</param>
/// <param name="Blockers">The transactions that it may be waiting for.</param>
internal sealed record MongoOutcome(BsonFields? Reply, List<MongoTransaction> Blockers);
