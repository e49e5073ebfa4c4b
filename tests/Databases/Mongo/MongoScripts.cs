using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Testbed.Tests.Databases;

/// <summary>Generates commands for two transactions and a plain client, and plays them.</summary>
internal static class MongoScripts
{
    public const char Separator = '\f';

    private const int Steps = 40;
    private const int WaitMs = 250;

    // # is a small number, @ the collection, ? a filter, and % an update.
    private static readonly string[] Filters =
    [
        "{ _id: # }", "{ _id: { $in: [#] } }", "{ _id: { $gt: # } }", "{ $and: [{ _id: # }, { n: # }] }",
        "{ u: # }", "{ n: { $lte: # } }", "{ text: '$$NOW' }", "{ $expr: { $lte: ['$at', '$$NOW'] } }", "{}",
        "{ n: { $bad: 1 } }",
    ];

    private static readonly string[] Updates =
    [
        "{ $inc: { n: 1 } }", "{ $set: { u: # } }", "{ n: #, text: '$n' }", "{ _id: #, n: # }",
        "{ $inc: { n: 1 }, $currentDate: { at: true, ts: { $type: 'timestamp' } } }", "{ $push: { n: 1 } }",
        "{ $set: { at: 1 }, $currentDate: { at: true } }", "{ $setOnInsert: { _id: 1# } }",
        "[{ $set: { n: { $add: [{ $ifNull: ['$n', 0] }, 1] }, at: '$$NOW' } }]", "{ ts: Timestamp(0, 0) }",
    ];

    private static readonly string[] Commands =
    [
        "insert: @, documents: [{ _id: #, n: #, text: '$$NOW' }]",
        "insert: @, documents: [{ u: #, ts: Timestamp(0, 0), price: NumberDecimal('1.50'), r: /é/i }]",
        "update: @, updates: [{ q: ?, u: % }]",
        "update: @, updates: [{ q: ?, u: %, upsert: true }]",
        "update: @, updates: [{ q: {}, u: % }]",
        "findAndModify: @, query: ?, update: %, upsert: true, new: true",
        "findAndModify: @, query: ?, sort: { _id: -1 }, remove: true",
        "delete: @, deletes: [{ q: ?, limit: 1 }]",
        "find: @, filter: ?, projection: { n: 1, now: '$$NOW', plain: { $literal: '$$NOW' } }",
        "find: @, filter: { $and: [?], $sampleRate: 1 }, sort: { n: 1, _id: 1 }, skip: 1, limit: 3",
        "distinct: @, key: 'n', query: ?",
        "aggregate: @, cursor: {}, pipeline: [{ $match: ? }, { $group: { _id: '$n', all: { $addToSet: '$u' } "
            + "} }, { $set: { all: { $size: '$all' } } }, { $sort: { _id: 1 } }]",
        "aggregate: @, cursor: {}, pipeline: [{ $facet: { some: [{ $sample: { size: 2 } }, { $count: 'n' }], "
            + "top: [{ $sortByCount: '$n' }, { $unset: '_id' }] } }]",
        "aggregate: @, cursor: {}, pipeline: [{ $lookup: { from: @, as: 'r', pipeline: [{ $match: ? }, "
            + "{ $project: { _id: 0, low: { $floor: { $rand: {} } } } }] } }]",
        "createIndexes: @, indexes: [{ key: { at: 1 }, name: 'ttl', expireAfterSeconds: 900# }]",
        "listIndexes: @",
    ];

    /// <summary>
    /// A real batch that waits has written its first documents, so these meet no transaction.
    /// </summary>
    private static readonly string[] Batches =
    [
        "insert: @, documents: [{ _id: # }, { u: # }, { _id: #, n: 2 }], ordered: false",
        "update: @, updates: [{ q: ?, u: { $inc: { n: 1 } }, multi: true }, { q: { u: 9# }, u: %, "
            + "upsert: true }]",
        "delete: @, deletes: [{ q: { n: # }, limit: 0 }]",
        "count: @, query: ?",
    ];

    public static async Task<string> Play(IMongoDatabase database, int[] seeds)
    {
        List<string> scripts = [];
        foreach (var seed in seeds)
        {
            scripts.Add(await PlayOne(database.GetCollection<BsonDocument>($"c{seed}"), new Random(seed)));
        }
        return string.Join(Separator, scripts);
    }

    private static async Task<string> PlayOne(IMongoCollection<BsonDocument> collection, Random random)
    {
        var (database, name) = (collection.Database, collection.CollectionNamespace.CollectionName);
        var unique = new CreateIndexModel<BsonDocument>("{ u: 1 }", new() { Unique = true, Sparse = true });
        await collection.Indexes.CreateOneAsync(unique);
        using var changes = await collection.WatchAsync();
        using IClientSessionHandle plain = await Start(), first = await Start(), second = await Start();
        List<string> lines = [];
        for (var step = 0; step < Steps; step++)
        {
            var session = step < Steps / 4 ? plain : random.GetItems([plain, first, second], 1)[0];
            var isAlone = !first.IsInTransaction && !second.IsInTransaction && session == plain;
            var pattern = random.GetItems(isAlone && random.Next(2) == 0 ? Batches : Commands, 1)[0];
            var command = $"{{ {Fill(pattern, random).Replace("@", $"'{name}'")}, maxTimeMS: {WaitMs} }}";
            if (session.IsInTransaction && random.Next(3) == 0)
            {
                lines.Add(await End(session, commits: random.Next(4) > 0));
                continue;
            }
            if (session != plain && !session.IsInTransaction)
            {
                session.StartTransaction();
            }
            lines.Add(
                $"{command} {await Try(() => database.RunCommandAsync<BsonDocument>(session, command))}");
        }
        lines.AddRange(await End(first, commits: true), await End(second, commits: false));
        lines.AddRange((await collection.Find("{}").ToListAsync()).Select(Show));
        await database.DropCollectionAsync(name);
        await changes.ForEachAsync(change => lines.Add(Show(change.BackingDocument)));
        return string.Join('\n', lines);

        Task<IClientSessionHandle> Start() => database.Client.StartSessionAsync();
    }

    private static string Fill(string pattern, Random random) =>
        string.Concat(pattern.Select(one => one switch
    {
        '#' => $"{random.Next(4)}",
        '?' => Fill(random.GetItems(Filters, 1)[0], random),
        '%' => Fill(random.GetItems(Updates, 1)[0], random),
        _ => $"{one}",
    }));

    private static Task<string> End(IClientSessionHandle session, bool commits) => Try(async () =>
    {
        if (session.IsInTransaction)
        {
            await (commits ? session.CommitTransactionAsync() : session.AbortTransactionAsync());
        }
        return new BsonDocument("committed", commits);
    });

    private static async Task<string> Try(Func<Task<BsonDocument>> step)
    {
        try
        {
            return Show(await step());
        }
        catch (MongoCommandException error)
        {
            return $"error {error.Code} {string.Concat(error.ErrorLabels)}";
        }
        catch (MongoExecutionTimeoutException)
        {
            return "waited";
        }
    }

    /// <summary>
    /// Shows only the types of times and generated ids, and no messages that may contain them.
    /// </summary>
    private static string Show(BsonValue value) => value switch
    {
        BsonDocument document => $"({string.Join(' ', document.Where(IsCompared).Select(Show))})",
        BsonArray items => $"[{string.Join(' ', items.Select(Show))}]",
        BsonDateTime or BsonObjectId or BsonTimestamp { Value: not 0 } or BsonBinaryData =>
            $"{value.BsonType}",
        _ => $"{value.BsonType} {value}",
    };

    private static string Show(BsonElement field) => $"{field.Name}: {Show(field.Value)}";

    private static bool IsCompared(BsonElement field) =>
        field.Name is not ("$clusterTime" or "opTime" or "electionId" or "errmsg" or "_data" or "txnNumber");
}
