using System;
using System.Linq;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Driver;

// Uses each connection string among its arguments, with blocking and asynchronous calls.
Console.WriteLine($"driver {typeof(MongoClient).Assembly.GetName().Version!.Major}");
foreach (var (index, url) in args.Index())
{
    var database = new MongoClient(url).GetDatabase($"shop{index}");
    Console.WriteLine($"{Blocking(database)} {await Asynchronously(database)}");
}
Console.WriteLine("end");

static string Blocking(IMongoDatabase database)
{
    var orders = database.GetCollection<BsonDocument>("orders");
    orders.InsertMany(Enumerable.Range(0, 150).Select(number => new BsonDocument("n", number)));
    orders.WithWriteConcern(WriteConcern.Unacknowledged).DeleteOne("{ n: 0 }");
    return $"{orders.AsQueryable().ToList().Count} {orders.EstimatedDocumentCount()}";
}

static async Task<string> Asynchronously(IMongoDatabase database)
{
    var orders = database.GetCollection<BsonDocument>("orders");
    using var changes = await orders.WatchAsync();
    using var session = await database.Client.StartSessionAsync();
    await session.WithTransactionAsync(
        (own, stop) => orders.DeleteManyAsync(own, "{ n: { $lt: 3 } }", null, stop),
        new TransactionOptions(readPreference: ReadPreference.Primary));
    await changes.MoveNextAsync();    // the first batch is from before the transaction
    await changes.MoveNextAsync();
    return string.Join(' ', changes.Current.Select(change => change.OperationType));
}
