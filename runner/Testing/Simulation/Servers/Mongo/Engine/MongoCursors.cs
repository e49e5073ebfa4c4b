using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Numbers the cursors of a run, and reads them without any wait for new documents.</summary>
internal sealed class MongoCursors(RealMongo real, MongoClock clock)
{
    private const string Position = "postBatchResumeToken";
    private const long FirstBatchSize = 101;
    private const long ChangesMax = 10_000;    // in a batch without a size
    private const int CatchUpMs = 5;

    private readonly MongoChanges _events = new(real, clock);
    private readonly OrderedDictionary<long, Cursor> _open = [];
    private long _lastId;

    /// <summary>Whether the cursor of a getMore waits for new documents when it has none.</summary>
    public bool Awaits(MongoCommand more) => Find(more)?.Awaits == true;

    /// <summary>Sends a command that may open a cursor.</summary>
    public BsonFields Send(MongoCommand command)
    {
        var start = command.ChangeStream is { } options ? _events.TranslateStart(options) : null;
        if (start is null && command.ChangeStream is not null)
        {
            return MongoErrors.Of(
                MongoCode.ChangeStreamFatalError, "cannot resume stream; the resume token was not found");
        }
        var reply = real.Send(command);
        if (reply.Document("cursor") is not { } opened)
        {
            return reply;
        }
        _lastId++;
        var place = MongoPlace.Parse(opened.Text("ns"));
        var cursor = new Cursor(_lastId, MongoReplies.CursorIdOf(reply), place, command) { Token = start };
        _open.Add(cursor.Id, cursor);
        return Finish(cursor, reply, command.Body.Document("cursor")?.Number("batchSize") ?? FirstBatchSize);
    }

    public BsonFields More(MongoCommand more)
    {
        var body = more.Body;
        if (Find(more) is not { } cursor)
        {
            return MongoErrors.Of(MongoCode.CursorNotFound, $"cursor id {body["getMore"]} not found");
        }
        body["getMore"] = cursor.RealId;
        body.Change<BsonFields>("lsid", real.RealSessionOf);
        if (cursor.Awaits)
        {
            body["maxTimeMS"] = 0;
        }
        var reply = real.Link.Send(cursor.RealPlace.Database, body);
        return Finish(cursor, reply, body.Number("batchSize") is > 0 and var size ? size : ChangesMax);
    }

    public BsonFields Close(MongoCommand command)
    {
        var ids = (command.Body["cursors"] as List<object?> ?? [])
            .ToLookup(id => id is long number && _open.ContainsKey(number));
        ids[true].Distinct().ToList().ForEach(id => Kill(_open[(long)id!]));
        return new()
        {
            ["cursorsKilled"] = BsonFields.ListOf(ids[true]),
            ["cursorsNotFound"] = BsonFields.ListOf(ids[false]),
            ["cursorsAlive"] = BsonFields.ListOf(),
            ["cursorsUnknown"] = BsonFields.ListOf(),
            ["ok"] = 1.0,
        };
    }

    public void CloseAll() => _open.Values.ToList().ForEach(Kill);

    private Cursor? Find(MongoCommand more) => _open.GetValueOrDefault(more.Body.Number("getMore") ?? 0);

    private void Kill(Cursor cursor)
    {
        _open.Remove(cursor.Id);
        var (database, collection) = cursor.RealPlace;
        real.Link.Send(
            database, new() { ["killCursors"] = collection, ["cursors"] = BsonFields.ListOf(cursor.RealId) });
    }

    private BsonFields Finish(Cursor cursor, BsonFields reply, long batchSize)
    {
        reply = cursor.Token is null ? reply : WithAllChanges(cursor, reply, batchSize);
        if (MongoReplies.CursorIdOf(reply) == 0)
        {
            _open.Remove(cursor.Id);
        }
        reply.Change<string>("errmsg", text => text.Replace($"{cursor.RealId}", $"{cursor.Id}"));
        reply.Document("cursor")?.Change<long>("id", id => id == 0 ? 0 : cursor.Id);
        reply.Document("cursor")?.Change<string>("ns", real.WithOwnNames);
        return reply;
    }

    /// <summary>A real stream may lag a little, so it is read until it has passed the last write.</summary>
    private BsonFields WithAllChanges(Cursor cursor, BsonFields first, long batchSize)
    {
        var (last, changes) = (first, MongoReplies.BatchOf(first));
        for (var ms = 0; changes.Count < batchSize && MayHaveMore(last); ms += CatchUpMs)
        {
            var waitMs = MongoReplies.BatchOf(last) is [] ? CatchUpMs : 0;
            last = ms < RealLink.PatienceMs
                ? real.Link.Send(cursor.RealPlace.Database, cursor.More(batchSize - changes.Count, waitMs))
                : throw new IOException("A change stream has not reached the last write.");
            changes.AddRange(MongoReplies.BatchOf(last));
        }
        if (!last.IsTrue("ok"))
        {
            return last;
        }
        changes.ForEach(_events.Translate);
        cursor.Token = changes.LastOrDefault()?.Document("_id")
            ?? (batchSize > 0 ? _events.EndToken : cursor.Token);
        var result = first.Document("cursor")!;
        result[MongoReplies.BatchName(result)] = BsonFields.ListOf(changes);
        result[Position] = cursor.Token;
        result["id"] = MongoReplies.CursorIdOf(last);
        return first;
    }

    private bool MayHaveMore(BsonFields reply) => MongoReplies.CursorIdOf(reply) != 0
        && (MongoReplies.BatchOf(reply) is not []
            || MongoChanges.TimeOf(reply.Document("cursor")!.Document(Position)) < clock.RealCurrent);

    private sealed record Cursor(long Id, long RealId, MongoPlace RealPlace, MongoCommand Sent)
    {
        /// <summary>The position of a change stream; null for other cursors.</summary>
        public BsonFields? Token { get; set; }

        public bool Awaits => Token is not null || Sent.Body.IsTrue("awaitData");

        public BsonFields More(long batchSize, int waitMs)
        {
            var more = new BsonFields
            {
                ["getMore"] = RealId,
                ["collection"] = RealPlace.Collection,
                ["batchSize"] = batchSize,
                ["maxTimeMS"] = waitMs,
            };
            more.Items.AddRange(
                Sent.Body.Items.Where(static one => one.Name == "lsid").Concat(Sent.ApiFields));
            return more;
        }
    }
}
