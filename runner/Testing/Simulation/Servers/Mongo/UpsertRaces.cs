using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Lets two upserts with one filter both insert. A real upsert first looks for its document, and only a
/// unique index stops a rival from inserting before the upsert does. A fault that holds an upsert stands for
/// the time between those two steps.
/// </summary>
internal sealed class UpsertRaces(RealMongo real, ProcessHost host)
{
    // The last upsert that has inserted, by its collection and its filter.
    private readonly Dictionary<(MongoPlace, string), (string Session, Instant At)> _inserts = [];

    /// <summary>Called with the response to each command that the server has carried out.</summary>
    public void OnExecuted(MongoCommand command, BsonFields reply)
    {
        if (!PartialWrites.Suits(command))
        {
            return;
        }
        var indexes = reply.Document("lastErrorObject")?.Has("upserted") == true
            ? [0]
            : reply.Documents("upserted").Select(static one => one.Number("index"))
                .Concat(MongoReplies.BatchOf(reply).Where(static one => one.Has("upserted"))
                    .Select(static one => one.Number("idx")));
        foreach (var index in indexes)
        {
            _inserts[KeyOf(command.Writes[(int)index!])] = (command.Session, host.World.Now);
        }
    }

    /// <summary>
    /// Returns a copy in which each upsert that a rival has overtaken finds nothing; null if there is none.
    /// </summary>
    public MongoCommand? TryOvertake(MongoCommand command, ServiceCall? call)
    {
        if (call?.Hold is null || !PartialWrites.Suits(command))
        {
            return null;
        }
        var copy = command.Copy();

        // A later statement with the same filter would find the document of the first.
        var overtaken = copy.Writes.DistinctBy(KeyOf).Where(one => IsOvertaken(one, command, call)).ToList();
        foreach (var write in overtaken)
        {
            var never = BsonFields.Of("_id", BsonFields.Of("$exists", false));
            write.Fields[write.FilterName] = BsonFields.Of("$and", BsonFields.ListOf(write.Filter, never));
        }
        return overtaken is [] ? null : copy;
    }

    private static (MongoPlace, string) KeyOf(MongoWrite write) =>
        (write.Place, Convert.ToBase64String(BsonCodec.Write(write.Filter)));

    private bool IsOvertaken(MongoWrite write, MongoCommand command, ServiceCall call) =>
        write.Verb == MongoVerb.Update && write.Fields.IsTrue("upsert")
        && _inserts.TryGetValue(KeyOf(write), out var rival)
        && rival.At > call.BeganAt && rival.Session != command.Session
        && !write.Filter.Descendants().Any(static one => one.Name.Split('.')[0] == "_id")
        && !HasUniqueIndex(write.Place);

    private bool HasUniqueIndex(MongoPlace place) => MongoReplies
        .BatchOf(real.Send(place.Database, BsonFields.Of("listIndexes", place.Collection)))
        .Exists(static index => index.IsTrue("unique"));
}
