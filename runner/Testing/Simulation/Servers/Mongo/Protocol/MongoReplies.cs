using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Builds and reads the responses to commands.</summary>
internal static class MongoReplies
{
    public static BsonFields Ok(params IEnumerable<(string Name, object? Value)> fields)
    {
        var reply = new BsonFields();
        reply.Items.AddRange(fields);
        reply["ok"] = 1.0;
        return reply;
    }

    /// <summary>Returns the error of the command or of its first failed statement; null for none.</summary>
    public static BsonFields? ErrorOf(BsonFields reply)
    {
        if (!reply.IsTrue("ok"))
        {
            return reply;
        }
        return reply.IsTrue("nErrors")
            ? BatchOf(reply).Find(static result => !result.IsTrue("ok"))
            : reply.Documents("writeErrors").FirstOrDefault();
    }

    public static MongoCode? CodeOf(BsonFields reply) => (MongoCode?)ErrorOf(reply)?.Number("code");

    /// <summary>Returns 0 if the response has no cursor, or if the cursor has ended.</summary>
    public static long CursorIdOf(BsonFields reply) => reply.Document("cursor")?.Number("id") ?? 0;

    public static List<BsonFields> BatchOf(BsonFields reply) =>
        reply.Document("cursor") is { } cursor ? cursor.Documents(BatchName(cursor)) : [];

    public static string BatchName(BsonFields cursor) => cursor.Has("nextBatch") ? "nextBatch" : "firstBatch";

    /// <summary>Returns how many documents a write has matched or added; null if it does not say.</summary>
    public static long? CountOf(BsonFields reply) =>
        (reply.Document("lastErrorObject") ?? reply).Number("n")
        ?? (reply.Number("nInserted") + reply.Number("nMatched") + reply.Number("nUpserted")
            + reply.Number("nDeleted"));
}
