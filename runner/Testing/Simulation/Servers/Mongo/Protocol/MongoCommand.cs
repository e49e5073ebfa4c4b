using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A command with the names that programs use, and what it does to which collections.</summary>
internal sealed class MongoCommand(BsonFields body)
{
    public BsonFields Body => body;

    /// <summary>In lower case, because MongoDB accepts several commands in two spellings.</summary>
    public string Name { get; } = body.FirstName.ToLowerInvariant();

    /// <summary>Its collection is empty for a command about a whole database.</summary>
    public MongoPlace Place { get; } =
        new(body.Text("$db"), body.Text(body.FirstName == "getMore" ? "collection" : body.FirstName));

    /// <summary>The id of the logical session; empty for none.</summary>
    public string Session { get; } = $"{body.Document("lsid")?["id"]}";

    /// <summary>Counts the transactions and the retryable writes of the session.</summary>
    public long? TransactionNumber => body.Number("txnNumber");

    public bool IsInTransaction => body.Has("autocommit");

    /// <summary>The fields of the Stable API.</summary>
    public List<(string Name, object? Value)> ApiFields =>
        body.Items.FindAll(static one => one.Name is "apiVersion" or "apiStrict" or "apiDeprecationErrors");

    /// <summary>The options of the first stage, if the command opens a change stream.</summary>
    public BsonFields? ChangeStream => body.Documents("pipeline").FirstOrDefault()?.Document("$changeStream");

    /// <summary>The last stage, if it writes the results of an aggregation.</summary>
    public BsonFields? OutputStage =>
        body.Documents("pipeline") is [.., { FirstName: "$out" or "$merge" } last] ? last : null;

    public MongoCommandKind Kind => Name switch
    {
        "hello" or "ismaster" or "ping" or "buildinfo" or "getlasterror" or "endsessions" or "refreshsessions"
            or "serverstatus" or "connectionstatus" or "replsetgetstatus" => MongoCommandKind.Local,
        "getparameter" when body.Has("featureCompatibilityVersion") => MongoCommandKind.Local,
        "listdatabases" or "listcollections" or "listindexes" or "dbstats" or "collstats" =>
            MongoCommandKind.Catalog,
        "create" or "createindexes" or "dropindexes" or "drop" or "dropdatabase" or "collmod"
            or "renamecollection" => MongoCommandKind.Schema,
        "insert" or "update" or "delete" or "findandmodify" or "bulkwrite" => MongoCommandKind.Write,
        "aggregate" when OutputStage is not null => MongoCommandKind.Write,
        "find" or "aggregate" or "count" or "distinct" => MongoCommandKind.Read,
        "getmore" => MongoCommandKind.More,
        "killcursors" => MongoCommandKind.Close,
        "committransaction" => MongoCommandKind.Commit,
        "aborttransaction" => MongoCommandKind.Abort,
        _ => MongoCommandKind.Refused,
    };

    /// <summary>The statements of a write. They refer to parts of the body.</summary>
    public List<MongoWrite> Writes => field ??= Name switch
    {
        "insert" => Each("documents", one => new(MongoVerb.Insert, Place, one)),
        "update" => Each("updates", one => new(MongoVerb.Update, Place, one, "q", "u")),
        "delete" => Each("deletes", one => new(MongoVerb.Delete, Place, one, "q")),
        "findandmodify" when body.IsTrue("remove") => [new(MongoVerb.Delete, Place, body, "query")],
        "findandmodify" => [new(MongoVerb.Update, Place, body, "query", "update")],
        "bulkwrite" => Each("ops", BulkWriteOf),
        "aggregate" when OutputStage is { } stage => [new(MongoVerb.Update, TargetOf(stage), stage)],
        _ => [],
    };

    /// <summary>The collections that the command names, also in its stages.</summary>
    public IEnumerable<MongoPlace> Places => Name switch
    {
        "renamecollection" => [MongoPlace.Parse(Place.Collection), MongoPlace.Parse(body.Text("to"))],
        "bulkwrite" => Writes.Select(static one => one.Place).Distinct(),
        "aggregate" => body.Descendants()
            .Where(static one => one is ("from" or "$unionWith" or "coll", string))
            .Select(one => Place with { Collection = $"{one.Value}" })
            .Prepend(Place)
            .Union(Writes.Select(static one => one.Place)),
        _ => [Place],
    };

    /// <summary>Returns the name of a collection, or a document with "db" and "coll".</summary>
    public static object? OutputOf(BsonFields stage) =>
        stage.Document("$merge") is { } merge ? merge["into"] : stage[stage.FirstName];

    public MongoCommand Copy() => new(body.Copy());

    private List<MongoWrite> Each(string name, Converter<BsonFields, MongoWrite> read) =>
        body.Documents(name).ConvertAll(read);

    private MongoPlace TargetOf(BsonFields stage) => OutputOf(stage) is BsonFields target
        ? new(target["db"] as string ?? Place.Database, target.Text("coll"))
        : Place with { Collection = $"{OutputOf(stage)}" };

    private MongoWrite BulkWriteOf(BsonFields operation)
    {
        var index = (int)(operation.Number(operation.FirstName) ?? 0);
        var place = MongoPlace.Parse(body.Documents("nsInfo").ElementAtOrDefault(index)?.Text("ns") ?? "");
        return operation.FirstName switch
        {
            "insert" => new(MongoVerb.Insert, place, operation.Document("document") ?? new()),
            "update" => new(MongoVerb.Update, place, operation, "filter", "updateMods"),
            _ => new(MongoVerb.Delete, place, operation, "filter"),
        };
    }
}

/// <summary>Groups the commands by the way in which the bridge carries them out.</summary>
internal enum MongoCommandKind
{
    Refused,

    /// <summary>Describes the server. The bridge answers it alone.</summary>
    Local,
    Catalog,
    Schema,
    Read,
    Write,
    More,
    Close,
    Commit,
    Abort,
}

/// <summary>A namespace of MongoDB.</summary>
internal sealed record MongoPlace(string Database, string Collection)
{
    public static MongoPlace Parse(string text) =>
        text.Split('.', 2) is [var database, var collection] ? new(database, collection) : new(text, "");

    /// <summary>A place without a collection covers its whole database.</summary>
    public bool Covers(MongoPlace other) => other == this || (Collection is "" && other.Database == Database);

    public override string ToString() => Collection is "" ? Database : $"{Database}.{Collection}";
}

/// <summary>One statement of a write.</summary>
/// <param name="Verb">Its kind.</param>
/// <param name="Place">Its collection.</param>
/// <param name="Fields">The new document of an insert, or the one with the filter and the update.</param>
/// <param name="FilterName">The field that has the filter.</param>
/// <param name="UpdateName">The field that has the operators, the replacement or the pipeline.</param>
internal sealed record MongoWrite(
    MongoVerb Verb, MongoPlace Place, BsonFields Fields, string FilterName = "", string UpdateName = "")
{
    public BsonFields Filter => Fields.Document(FilterName) ?? new();
}

internal enum MongoVerb
{
    Insert,
    Update,
    Delete,
}
