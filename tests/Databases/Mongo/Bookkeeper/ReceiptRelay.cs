using System;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Bookkeeper;

/// <summary>
/// Publishes new bookings from a change stream. With the mistake, each start watches from the present:
/// github.com/johanhaleby/occurrent/pull/551.
/// </summary>
internal sealed class ReceiptRelay(IMongoDatabase database, bool hasBug)
{
    private readonly IMongoCollection<BsonDocument> _tokens = database.GetCollection<BsonDocument>("tokens");
    private readonly BsonDocument _own = new("_id", Environment.MachineName);

    public async Task<IChangeStreamCursor<ChangeStreamDocument<Booking>>> Watch()
    {
        var saved = hasBug ? null : await _tokens.Find(_own).SingleOrDefaultAsync();
        var changes = await database.GetCollection<Booking>("bookings")
            .WatchAsync(new ChangeStreamOptions { ResumeAfter = saved?["token"].AsBsonDocument });
        if (saved is null)
        {
            await Save(changes.GetResumeToken());
        }
        return changes;
    }

    public Task Publish(IAsyncCursor<ChangeStreamDocument<Booking>> changes, Func<int, Task> send) =>
        changes.ForEachAsync(async change =>
        {
            await send(change.FullDocument.Payment);
            await Save(change.ResumeToken);
        });

    private Task<ReplaceOneResult> Save(BsonDocument token) =>
        _tokens.ReplaceOneAsync(
            _own, new BsonDocument("token", token), new ReplaceOptions { IsUpsert = true });
}
