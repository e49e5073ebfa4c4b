using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Deletes the expired documents of TTL indexes once in each virtual minute, as the TTL monitor does.
/// The real indexes get lifetimes of decades, so that the real monitor of a shared server finds nothing.
/// </summary>
/// <param name="server">Gives the virtual time.</param>
/// <param name="run">Carries out a command. Returns null if it would wait for a transaction.</param>
internal sealed class MongoExpiry(BridgedServer server, Func<MongoCommand, BsonFields?> run)
{
    private const string Seconds = "expireAfterSeconds";
    private const int PeriodMs = 60_000;

    private readonly List<MongoPlace> _collections = [];    // those that may have a TTL index

    /// <summary>Turns the lifetime of an index into that of the real index, or back.</summary>
    public static void Mirror(BsonFields index, string name = Seconds)
    {
        if (index.Number(name) is >= 0 and <= int.MaxValue and var seconds)
        {
            index[name] = int.MaxValue - (int)seconds;
        }
    }

    /// <summary>Called before each change of the schema is sent.</summary>
    public void Rewrite(MongoCommand command)
    {
        var indexes = command.Body.Document("index") is { } one ? [one] : command.Body.Documents("indexes");
        indexes.ForEach(static index => Mirror(index));
        if (indexes.Exists(static index => index.Has(Seconds)) || command.Places.Any(_collections.Contains))
        {
            if (_collections is [])
            {
                server.After(server.Random("mongo expiry").Below(PeriodMs), Sweep);
            }
            _collections.AddRange([.. command.Places.Except(_collections)]);
        }
    }

    private void Sweep()
    {
        server.After(PeriodMs, Sweep);
        foreach (var place in server.Outage is null ? _collections : [])
        {
            var listed = run(new(new() { ["listIndexes"] = place.Collection, ["$db"] = place.Database }))!;
            MongoReplies.BatchOf(listed).ForEach(index => DeleteExpired(place, index));
        }
    }

    private void DeleteExpired(MongoPlace place, BsonFields index)
    {
        if (index.Number(Seconds) is not { } seconds)
        {
            return;
        }
        var limit = BsonScalar.Date((server.NowMicroseconds / 1_000) - (seconds * 1_000));
        var conditions = BsonFields.ListOf(
            BsonFields.Of(index.Document("key")!.FirstName, BsonFields.Of("$lte", limit)),
            index.Document("partialFilterExpression") ?? new());
        var statement = new BsonFields { ["q"] = BsonFields.Of("$and", conditions), ["limit"] = 0 };
        var reply = run(new(new()
        {
            ["delete"] =
                place.Collection, ["deletes"] = BsonFields.ListOf(statement), ["$db"] = place.Database,
        }));
        if (reply?.Number("n") is > 0 and var count)
        {
            server.Host.Journal.OnServerEvent(
                $"MongoDB deleted {CallWords.Count(count, "expired document")} from {place.Collection}");
        }
    }
}
