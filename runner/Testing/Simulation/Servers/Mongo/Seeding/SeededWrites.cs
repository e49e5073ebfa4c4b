using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Gives the statements of a write the ids and times that the server would generate.</summary>
internal sealed class SeededWrites(MongoClock clock, SeededQueries queries, Prng random)
{
    private const string Id = "_id";

    // An ObjectId has four bytes of seconds, five of its process, and three that count.
    private ulong _lastId = random.Next() << 24;

    /// <param name="write">The statement, which is changed in place.</param>
    /// <param name="hasMatch">Asks the server whether the statement's filter finds a document.</param>
    public void Rewrite(MongoWrite write, Predicate<MongoWrite> hasMatch)
    {
        if (write.Verb == MongoVerb.Insert)
        {
            FillTimestamps(write.Fields);
            if (!write.Fields.Has(Id))
            {
                write.Fields.Items.Insert(0, (Id, NewId()));
            }
            return;
        }
        queries.Filter(write.Filter);
        var needsId = write.Fields.IsTrue("upsert") && !GivesId(write.Filter);
        write.Fields.Change<object>(write.UpdateName, update => update switch
        {
            List<object?> stages => queries.Pipeline(needsId ? [Stage("$set", OwnId()), .. stages] : stages),
            BsonFields { FirstName: ['$', ..] } operators => Operators(operators, needsId),
            BsonFields document => Replacement(document, needsId && !document.Has(Id) && !hasMatch(write)),
            _ => update,
        });
    }

    private static BsonFields Stage(string name, BsonFields options) => BsonFields.Of(name, options);

    private static bool IsOfId(string path) => path.Split('.')[0] == Id;

    /// <summary>An upsert takes the fields for which its filter allows only one value.</summary>
    private static bool GivesId(BsonFields filter) =>
        filter.Items.Exists(static one => IsOfId(one.Name) && IsEquality(one.Value))
        || filter.Documents("$and").Exists(GivesId)
        || (filter.Documents("$or") is [var only] && GivesId(only));

    private static bool IsEquality(object? condition) =>
        condition is BsonFields { FirstName: ['$', ..] } tests
        ? tests.Has("$eq") || (tests["$in"] ?? tests["$all"]) is List<object?> { Count: 1 }
        : condition is not BsonScalar { Kind: BsonKind.Pattern };

    private static void Add(BsonFields operators, string name, (string Path, object? Value) assignment)
    {
        operators[name] ??= new BsonFields();
        operators.Document(name)?.Items.Add(assignment);
    }

    private BsonFields Operators(BsonFields operators, bool needsId)
    {
        var dates = operators.Document("$currentDate")?.Items ?? [];
        foreach (var (path, type) in dates.ToList())
        {
            // Other types stay, so that the server reports them.
            var name = type is bool ? "date" : (type as BsonFields)?.Text("$type");
            if (name is "date" or "timestamp")
            {
                dates.Remove((path, type));
                var now = name == "date" ? clock.Date : BsonScalar.Timestamp(clock.Tick());
                Add(operators, "$set", (path, now));
            }
        }
        var assignments = operators.Items.SelectMany(static one => (one.Value as BsonFields)?.Items ?? []);
        if (needsId && !assignments.Any(static one => IsOfId(one.Name)))
        {
            Add(operators, "$setOnInsert", (Id, NewId()));
        }
        return operators;
    }

    /// <summary>A pipeline is also right if an earlier statement of the batch adds the document.</summary>
    private object Replacement(BsonFields document, bool needsId)
    {
        FillTimestamps(document);
        if (!needsId)
        {
            return document;
        }
        var parts = BsonFields.ListOf(OwnId(), BsonFields.Of("$literal", document));
        return BsonFields.ListOf(Stage("$replaceWith", BsonFields.Of("$mergeObjects", parts)));
    }

    /// <summary>Returns an expression that keeps a document's id, or gives it a new one.</summary>
    private BsonFields OwnId()
    {
        var isNew = BsonFields.Of("$eq", BsonFields.ListOf(BsonFields.Of("$type", $"${Id}"), "missing"));
        return BsonFields.Of(Id, BsonFields.Of("$cond", BsonFields.ListOf(isNew, NewId(), $"${Id}")));
    }

    /// <summary>The server fills each empty timestamp at the top of a document.</summary>
    private void FillTimestamps(BsonFields document)
    {
        for (var index = 0; index < document.Items.Count; index++)
        {
            var (name, value) = document.Items[index];
            if (name != Id && value is BsonScalar { Kind: BsonKind.Timestamp, Number: 0 })
            {
                document.Items[index] = (name, BsonScalar.Timestamp(clock.Tick()));
            }
        }
    }

    private BsonScalar NewId()
    {
        _lastId++;
        return new(BsonKind.ObjectId, Convert.FromHexString($"{clock.NowMs / 1_000:x8}{_lastId:x16}"));
    }
}
