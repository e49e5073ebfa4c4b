using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Bson.Serialization.Attributes;
using MongoDB.Driver;

namespace Bookkeeper;

/// <summary>Ways to book a payment. Each names a public report of its mistake.</summary>
internal sealed class Books(IMongoDatabase database, bool hasBug)
{
    private const int AccountCount = 3;

    private readonly IMongoCollection<BsonDocument> _inbox = database.GetCollection<BsonDocument>("inbox");
    private readonly IMongoCollection<Booking> _bookings = database.GetCollection<Booking>("bookings");
    private readonly IMongoCollection<Account> _accounts = database.GetCollection<Account>("accounts");

    public async Task Idempotently(int payment)
    {
        await AddOnce(payment);
        await BookOnce(payment);
    }

    /// <summary>One write lacks the session: github.com/Particular/NServiceBus/issues/6495.</summary>
    public async Task ForgottenSession(int payment)
    {
        await AddOnce(payment);
        using var session = await database.Client.StartSessionAsync();
        await session.WithTransactionAsync(async (own, stop) =>
        {
            var isNew = await Mark(own, payment);
            if (isNew)
            {
                await (hasBug
                    ? _bookings.InsertOneAsync(new Booking(payment), null, stop)
                    : _bookings.InsertOneAsync(own, new Booking(payment), null, stop));
            }
            return isNew;
        });
    }

    /// <summary>
    /// After a commit with an unknown result, all runs again: github.com/ExtendDB/extenddb/pull/343.
    /// </summary>
    public async Task RepeatedTransaction(int payment)
    {
        await AddOnce(payment);
        var isNew = false;
        while (true)
        {
            using var session = await database.Client.StartSessionAsync();
            try
            {
                session.StartTransaction();
                isNew |= await Mark(session, payment);
                if (isNew)
                {
                    await _bookings.InsertOneAsync(session, new Booking(payment));
                }
                await session.CommitTransactionAsync();
                return;
            }
            catch (MongoException error) when (error.ErrorLabels.Count > 0)
            {
                // The mistake takes an unknown result for a failure, so it still trusts its earlier check.
                isNew &= hasBug && error.HasErrorLabel("UnknownTransactionCommitResult");
            }
        }
    }

    /// <summary>
    /// A write does not check that its read still holds: github.com/finos/architecture-as-code/pull/2837.
    /// </summary>
    public async Task LostUpdate(int payment)
    {
        await BookOnce(payment);
        for (var isDone = false; !isDone;)
        {
            var read = await _accounts.Find(one => one.Id == payment % AccountCount).SingleAsync();
            var next = read with { Payments = [.. read.Payments.Union([payment])] };
            var result = hasBug
                ? await _accounts.ReplaceOneAsync(one => one.Id == read.Id, next)
                : await _accounts.ReplaceOneAsync(
                    one => one.Id == read.Id && one.Payments == read.Payments, next);
            isDone = result.MatchedCount == 1;
        }
    }

    /// <summary>Only a read guards an insert: github.com/BeanieODM/beanie/pull/1353.</summary>
    public async Task NoUniqueIndex(int payment)
    {
        var index = new CreateIndexModel<Booking>("{ Payment: 1 }", new() { Unique = !hasBug });
        await _bookings.Indexes.CreateOneAsync(index);
        await AddOnce(payment);
        try
        {
            if (!await _bookings.Find(one => one.Payment == payment).AnyAsync())
            {
                await _bookings.InsertOneAsync(new Booking(payment));
            }
        }
        catch (MongoWriteException error) when (
            error.WriteError?.Category == ServerErrorCategory.DuplicateKey)
        {
            // The other instance was faster.
        }
    }

    /// <summary>Returns true if the inbox has not had the payment.</summary>
    private async Task<bool> Mark(IClientSessionHandle session, int payment)
    {
        var mark = new BsonDocument("_id", payment);
        var result =
            await _inbox.ReplaceOneAsync(session, mark, mark, new ReplaceOptions { IsUpsert = true });
        return result.MatchedCount == 0;
    }

    private Task<UpdateResult> AddOnce(int payment) => _accounts.UpdateOneAsync(
        one => one.Id == payment % AccountCount, Builders<Account>.Update.AddToSet(
            one => one.Payments, payment));

    private Task<ReplaceOneResult> BookOnce(int payment) => _bookings.ReplaceOneAsync(
        new BsonDocument("_id", payment), new Booking(payment), new ReplaceOptions { IsUpsert = true });
}

[BsonIgnoreExtraElements]
public sealed record Booking(int Payment);

public sealed record Account(int Id, IReadOnlyList<int> Payments);
