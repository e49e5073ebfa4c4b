using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A database that is new in each run, on a real MongoDB. The test's commands take no virtual time, meet no
/// faults, and see the committed documents. They are written in JSON or as in the shell, such as
/// <c>{ status: 'paid' }</c>.
/// </summary>
public sealed class SimulatedMongo
{
    private const string Wrapper = "value";

    private readonly MongoServer _server;
    private readonly string? _name;    // null to take the database that has the collection

    internal SimulatedMongo(MongoServer server, string? name) => (_server, _name) = (server, name);

    /// <summary>Returns the matching documents as objects of your class, or as BsonDocument.</summary>
    /// <exception cref="InvalidOperationException">MongoDB has refused the command.</exception>
    public IReadOnlyList<T> Find<T>(string collection, string filter = "{}") =>
        Read(collection, BsonFields.ListOf(Match(filter))).ConvertAll(ToObject<T>);

    /// <summary>Returns one field of each matching document.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="field">The stored name, such as "_id" or "customer.name".</param>
    /// <param name="filter">Chooses the documents.</param>
    /// <inheritdoc cref="Find" path="/exception"/>
    public IReadOnlyList<T> Values<T>(string collection, string field, string filter = "{}")
    {
        var select = BsonFields.Of("$replaceWith", BsonFields.Of(Wrapper, $"${field}"));
        var found = Read(collection, BsonFields.ListOf(Match(filter), select));
        if (found.Exists(static one => !one.Has(Wrapper)))
        {
            var names = Read(collection, BsonFields.ListOf(Match(filter)))
                .SelectMany(static one => one.Items.Select(static item => item.Name));
            throw new InvalidOperationException(
                $"A document in {collection} has no field {field}. Correct the name, or filter with $exists. "
                    + $"The documents have {CallWords.List(names.Distinct())}.");
        }
        return found.ConvertAll(ToValue<T>);
    }

    /// <summary>Returns the results of a pipeline, such as <c>[{ $sort: { total: -1 } }]</c>.</summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public IReadOnlyList<T> Aggregate<T>(string collection, string pipeline) =>
        Read(collection, Parse($"{{ {Wrapper}: {pipeline} }}")[Wrapper]).ConvertAll(ToObject<T>);

    /// <summary>Inserts objects of your class, BsonDocuments, or strings with one document each.</summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public void Insert<T>(string collection, IEnumerable<T> documents)
        where T : notnull
    {
        var all = BsonFields.ListOf(documents.Select(ToDocument));
        if (all.Count > 0)
        {
            Write(new() { ["insert"] = collection, ["documents"] = all });
        }
    }

    /// <summary>
    /// Runs a command that writes, such as <c>{ createIndexes: 'orders', indexes: [...] }</c>.
    /// </summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public void Execute(string command) => Write(
        Parse(command, "{ createIndexes: 'orders', indexes: [{ key: { n: 1 }, name: 'n_1' }] }"));

    private static BsonFields Match(string filter) => BsonFields.Of("$match", Parse(filter));

    private static BsonFields Parse(string json, string example = "{ status: 'paid' }")
    {
        ArgumentNullException.ThrowIfNull(json);
        try
        {
            return BsonCodec.Read(DriverDocuments.Parse(json));
        }
        catch (FormatException error)
        {
            throw new FormatException(
                $"\"{CallWords.Short(json)}\" is no document such as {example}. {error.Message}", error);
        }
    }

    private static BsonFields ToDocument<T>(T value)
        where T : notnull
    {
        if (value is string json)
        {
            return Parse(json);
        }
        DriverDocuments.AssignId(value);
        return BsonCodec.Read(DriverDocuments.Serialize(value, typeof(T)));
    }

    private static T ToObject<T>(BsonFields document) =>
        DriverDocuments.Deserialize<T>(BsonCodec.Write(document));

    /// <summary>The driver would need the program's serializers to read ids as Guid or as string.</summary>
    private static T ToValue<T>(BsonFields wrapped) =>
        wrapped[Wrapper] is BsonScalar { Kind: BsonKind.Binary or BsonKind.ObjectId } id
        && (typeof(T) == typeof(string) || typeof(T) == typeof(Guid) || typeof(T) == typeof(Guid?))
            ? QueryRows.ToObject<T>([$"{id}"])
            : ToObject<Dictionary<string, T>>(wrapped)[Wrapper];

    private void Write(BsonFields command) => Run(
        _name ?? DatabaseOf(command.Text(command.FirstName), Collections())
            ?? throw new InvalidOperationException(
                "The test must name the database that it writes to, as in UseMongo(\"mongo:27017/shop\")."),
        command);

    private List<BsonFields> Read(string collection, object? pipeline)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        var existing = Collections();
        var owner = DatabaseOf(collection, existing);
        _server.Host.Journal.Tally.Names.OnCollectionRead(
            _name is null ? collection : $"{_name}.{collection}", existing.Select(static one => $"{one}"));
        var database = owner ?? _name ?? "test";
        var reply = Run(
            database,
            new() { ["aggregate"] = collection, ["pipeline"] = pipeline, ["cursor"] = new BsonFields() });
        var found = MongoReplies.BatchOf(reply);
        while (MongoReplies.CursorIdOf(reply) is not 0 and var cursor)
        {
            reply = Run(database, new() { ["getMore"] = cursor, ["collection"] = collection });
            found.AddRange(MongoReplies.BatchOf(reply));
        }
        return found;
    }

    private List<MongoPlace> Collections() => Fiber.AwaitServer(_server.Engine.Collections.All);

    /// <summary>Returns null if the collection does not exist.</summary>
    private string? DatabaseOf(string collection, List<MongoPlace> existing)
    {
        var places =
            existing.FindAll(one => one.Collection == collection && one.Database == (_name ?? one.Database));
        return places.Count <= 1 ? places.FirstOrDefault()?.Database : throw new InvalidOperationException(
            $"There are {CallWords.List(places)}. Name the database, as in "
                + $"UseMongo(\"{_server.Address}/{places[0].Database}\").");
    }

    private BsonFields Run(string database, BsonFields body)
    {
        body["$db"] = database;
        var command = new MongoCommand(body);
        if (command.ChangeStream is not null)
        {
            throw new InvalidOperationException("The test needs a MongoClient of its own to watch changes.");
        }
        if (MongoRefusals.PartOf(command) is { } part)
        {
            throw new InvalidOperationException(
                $"The test used {part} of MongoDB, which the simulator cannot control. Leave it out. The "
                    + "server needs no users, roles or settings.");
        }
        var reply = Fiber.AwaitServer(() => _server.Engine.Run(command, _server.Host)).Reply;
        var problem = reply is null
            ? "It would wait for a program's transaction. Let time pass first."
            : MongoReplies.ErrorOf(reply)?.Text("errmsg");
        return problem is null ? reply! : throw new InvalidOperationException(
            $"The test's {body.FirstName} on {command.Place} has failed. {problem}");
    }
}
