using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Rewrites filters, expressions and pipelines in place. They then read the virtual clock, and take random
/// numbers and the orders of hash tables from the seed.
/// </summary>
internal sealed class SeededQueries(MongoClock clock, Prng random)
{
    private const string OrderField = "_testbedOrder";
    private const long Steps = 1L << 53;    // of a random double

    private static BsonFields ById => BsonFields.Of("$sort", BsonFields.Of("_id", 1));

    /// <param name="command">The body of a command.</param>
    /// <param name="isOfTimeSeries">The order of its buckets comes from a hash table.</param>
    public void Rewrite(BsonFields command, bool isOfTimeSeries)
    {
        if (isOfTimeSeries && command["pipeline"] is List<object?> stages
            && stages is not [BsonFields { FirstName: "$geoNear" or "$collStats" or "$changeStream" }, ..])
        {
            stages.Insert(0, ById);
        }
        command.Change<BsonFields>("filter", Filter);
        if (command.FirstName is "count" or "distinct")    // SeededWrites has the query of findAndModify
        {
            command.Change<BsonFields>("query", Filter);
        }
        command.Change<BsonFields>("projection", Expression);
        command.Change<BsonFields>("fields", Expression);
        command.Change<BsonFields>("let", variables => Expression(variables, hasDocument: false));
        command.Change<List<object?>>("pipeline", Pipeline);
        if (command.FirstName == "find" && (isOfTimeSeries || SearchesText(command.Document("filter"))))
        {
            command["sort"] ??= new BsonFields();
            command.Document("sort")?["_id"] ??= 1;
        }
    }

    /// <summary>Only $expr has expressions. Elsewhere in a filter, "$$NOW" is plain text.</summary>
    public BsonFields Filter(BsonFields filter)
    {
        foreach (var (index, (name, value)) in filter.Items.Index().ToList())
        {
            if (name is "$and" or "$or" or "$nor")
            {
                filter.Documents(name).ForEach(part => Filter(part));
            }
            else if (name is "$expr" or "$sampleRate")
            {
                var condition = name == "$expr" ? Expression(value) : Call("$lt", RandomOfDocument(), value);
                filter.Items[index] = ("$expr", condition);
            }
        }
        return filter;
    }

    public List<object?> Pipeline(List<object?> stages) =>
        [.. stages.SelectMany(stage => stage is BsonFields one ? Stage(one) : [stage])];

    /// <summary>The server collects the scores of a text search in a hash table.</summary>
    private static bool SearchesText(BsonFields? filter) =>
        filter?.Descendants().Any(static one => one.Name == "$text") == true;

    private static BsonFields Call(string name, params IEnumerable<object?> arguments) =>
        BsonFields.Of(name, BsonFields.ListOf(arguments));

    private static BsonFields Sorted(object? array) =>
        BsonFields.Of("$sortArray", new BsonFields { ["input"] = array, ["sortBy"] = 1 });

    private static BsonFields SortField(string name) =>
        BsonFields.Of("$set", BsonFields.Of(name, Sorted($"${name}")));

    private static IEnumerable<BsonFields> SortSets(BsonFields? accumulators) => (accumulators?.Items ?? [])
        .Where(static one => one.Value is BsonFields { FirstName: "$addToSet" or "$setUnion" })
        .Select(static one => SortField(one.Name));

    private List<object?> Stage(BsonFields stage)
    {
        var name = stage.FirstName;
        switch (name, stage[name])
        {
            case ("$match", BsonFields filter):
                Filter(filter);
                return SearchesText(filter) ? [stage, ById] : [stage];
            case ("$sample", BsonFields sample):
                return [.. Shuffle("$$ROOT"), BsonFields.Of("$limit", sample["size"])];
            case ("$sortByCount", var key):
                var counts = new BsonFields { ["_id"] = key, ["count"] = BsonFields.Of("$sum", 1) };
                var byCount = BsonFields.Of("$sort", BsonFields.Of("count", -1));
                return [.. Stage(BsonFields.Of("$group", counts)), byCount];
            case ("$group", BsonFields group):
                return [Expression(stage), .. SortSets(group), .. Shuffle("$_id")];
            case ("$bucket" or "$bucketAuto" or "$setWindowFields", BsonFields options):
                return [Expression(stage), .. SortSets(options.Document("output"))];
            case ("$graphLookup", BsonFields options):
                options.Change<object>("startWith", Expression);
                options.Change<BsonFields>("restrictSearchWithMatch", Filter);
                return [stage, SortField(options.Text("as"))];
            case ("$lookup" or "$unionWith" or "$merge" or "$geoNear", BsonFields options):
                options.Change<BsonFields>("let", Expression);
                options.Change<BsonFields>("query", Filter);
                options.Change<List<object?>>(name == "$merge" ? "whenMatched" : "pipeline", Pipeline);
                return [stage];
            case ("$facet", BsonFields facets):
                facets.Items.ToList().ForEach(one => facets.Change<List<object?>>(one.Name, Pipeline));
                return [stage];
            default:
                return [Expression(stage, hasDocument: name != "$documents")];
        }
    }

    private object? Expression(object? value) => Expression(value, hasDocument: true);

    private object? Expression(object? value, bool hasDocument)
    {
        switch (value)
        {
            case "$$NOW" or "$$CLUSTER_TIME":
                // The variable stays, so that a command that lacks it still fails.
                var now = value is "$$NOW" ? clock.Date : BsonScalar.Timestamp(clock.Current);
                return Call("$cond", value, now, now);
            case BsonFields { FirstName: "$currentDate" }:
                return BsonFields.Of("$literal", clock.Date);
            case BsonFields { FirstName: "$rand" }:
                return hasDocument ? RandomOfDocument() : Call("$divide", random.Below(Steps), Steps);
            case List<object?> values:
                return values.ConvertAll(one => Expression(one, hasDocument));
            case BsonFields { FirstName: not ("$literal" or "$elemMatch") } document:
                foreach (var (index, (name, part)) in document.Items.Index().ToList())
                {
                    document.Items[index] = (name, Expression(part, hasDocument));
                }
                var isSet = document.Items is [("$setUnion" or "$setIntersection", List<object?>)];
                return isSet ? Sorted(document) : document;
            default:
                return value;
        }
    }

    /// <summary>The real order changes with each execution, so a program must not rely on it.</summary>
    private BsonFields[] Shuffle(string key) =>
    [
        BsonFields.Of("$set", BsonFields.Of(OrderField, HashOf(key))),
        // The hash drops the fraction of a number, so the id breaks ties.
        BsonFields.Of("$sort", new BsonFields { [OrderField] = 1, ["_id"] = 1 }),
        BsonFields.Of("$unset", OrderField),
    ];

    private BsonFields RandomOfDocument() =>
        Call("$divide", Call("$abs", Call("$mod", HashOf("$$ROOT"), Steps)), Steps);

    private BsonFields HashOf(string value) => BsonFields.Of(
        "$toHashedIndexKey", new BsonFields { ["salt"] = random.Below(Steps), ["value"] = value });
}
