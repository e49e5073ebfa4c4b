using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Gives the events of change streams virtual times and resume tokens.</summary>
/// <remarks>
/// <code>token   "82" | cluster time, 16 hexadecimal digits | number of the event, 8 digits</code>
/// The number 0 stands for the position before all events of that time. A real token starts in the same way.
/// </remarks>
internal sealed class MongoChanges(RealMongo real, MongoClock clock)
{
    private const string Data = "_data";
    private const string StartTime = "startAtOperationTime";
    private const int UserHashBytes = 32;
    private const int CatchUpMs = 5;

    private readonly Dictionary<string, string> _tokens = [];            // by the text of the real token
    private readonly Dictionary<string, BsonFields> _realTokens = [];    // by the text of the virtual one

    /// <summary>The position after all changes so far.</summary>
    public BsonFields EndToken => TokenOf(clock.Current + 1, 0);

    /// <summary>Returns the cluster time of a real or virtual token; -1 if it is no token.</summary>
    public static long TimeOf(BsonFields? token) => token?.Text(Data) is { Length: >= 18 } text
        && long.TryParse(text.AsSpan(2, 16), NumberStyles.HexNumber, null, out var time) ? time : -1;

    /// <summary>
    /// Gives a new stream its real start. Returns its position, or null if that is unknown.
    /// </summary>
    public BsonFields? TranslateStart(BsonFields options)
    {
        var starts =
            options.Items.FindAll(static one => one.Name is "resumeAfter" or "startAfter" or StartTime);
        switch (starts)
        {
            case [(var name, BsonFields token)] when _realTokens.TryGetValue(token.Text(Data), out var known):
                options[name] = known;
                return token;
            case [(var name, BsonFields token)]:
                options.Remove(name);
                var isPosition = TokenOf(TimeOf(token), 0).Text(Data) == token.Text(Data);
                return isPosition ? StartAt(options, TimeOf(token)) : null;
            case [(StartTime, BsonScalar { Kind: BsonKind.Timestamp } time)]:
                return StartAt(options, time.Number);
            case []:
                return StartAt(options, clock.Current + 1);
            default:
                return null;
        }
    }

    public void Translate(BsonFields change)
    {
        var realToken = change.Document("_id")!;    // the server fails a pipeline that changes it
        var (time, wallMs) = clock.OfChange(TimeOf(realToken), RealTimesIn);
        if (!_tokens.TryGetValue(realToken.Text(Data), out var token))
        {
            token = TokenOf(time, _tokens.Count + 1).Text(Data);
            _tokens.Add(realToken.Text(Data), token);
            _realTokens.Add(token, realToken);
        }
        change["_id"] = BsonFields.Of(Data, token);
        change.Change<BsonScalar>("clusterTime", _ => BsonScalar.Timestamp(time));
        change.Change<BsonScalar>("wallTime", _ => BsonScalar.Date(wallMs));
        change.Document("lsid")?.Change<BsonScalar>("id", real.SessionIdOf);
        change.Document("lsid")?.Change<BsonScalar>("uid", _ => BsonScalar.Binary(new byte[UserHashBytes]));
        change.Document("ns")?.Change<string>("db", real.WithOwnNames);
        change.Document("to")?.Change<string>("db", real.WithOwnNames);
        var collection = change.Document("ns")?.Text("coll") ?? "";
        change.Change<BsonScalar>("collectionUUID", _ => MongoCatalog.UuidOf(collection));
    }

    private static BsonFields TokenOf(long time, int number) =>
        BsonFields.Of(Data, $"82{time:X16}{number:X8}");

    /// <summary>Opens a stream, because the user of a shared server cannot read the oplog.</summary>
    private List<long> RealTimesIn(ChangeRange range)
    {
        var start = BsonFields.Of(StartTime, BsonScalar.Timestamp(range.RealFirst));
        var stages = BsonFields.ListOf(
            BsonFields.Of("$changeStream", start), BsonFields.Of("$project", BsonFields.Of("_id", 1)));
        BsonFields watch = new() { ["aggregate"] = 1, ["pipeline"] = stages, ["cursor"] = new BsonFields() };
        var reply = real.Send(range.Database, watch);
        var id = MongoReplies.CursorIdOf(reply);
        var (database, collection) = MongoPlace.Parse(reply.Document("cursor")?.Text("ns") ?? "");
        var times = TimesOf(reply);
        for (var ms = 0; MayHaveMore(reply, range.RealLast); ms += CatchUpMs)
        {
            var more = new BsonFields
            {
                ["getMore"] = id, ["collection"] = collection, ["maxTimeMS"] = CatchUpMs,
            };
            reply = ms < RealLink.PatienceMs
                ? real.Link.Send(database, more)
                : throw new IOException("A change stream has not reached the end of a write.");
            times.AddRange(TimesOf(reply));
        }
        if (id != 0)
        {
            var ids = BsonFields.ListOf(id);
            real.Link.Send(database, new() { ["killCursors"] = collection, ["cursors"] = ids });
        }
        return times.FindAll(time => time <= range.RealLast);
    }

    private static List<long> TimesOf(BsonFields reply) =>
        MongoReplies.BatchOf(reply).ConvertAll(static change => TimeOf(change.Document("_id")));

    private static bool MayHaveMore(BsonFields reply, long realLast) => MongoReplies.CursorIdOf(reply) != 0
        && TimeOf(reply.Document("cursor")!.Document("postBatchResumeToken")) < realLast;

    private BsonFields StartAt(BsonFields options, long time)
    {
        options[StartTime] = BsonScalar.Timestamp(clock.RealStartOf(time));
        return TokenOf(time, 0);
    }
}
