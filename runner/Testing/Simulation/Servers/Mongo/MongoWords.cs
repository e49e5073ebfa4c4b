using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Describes what commands do to data, for the search and the story.</summary>
internal sealed class MongoWords(MongoCursors cursors)
{
    private const int NamesMax = 3;
    private const int KeysMax = 50;
    private const int ValueLengthMax = 36;

    /// <summary>The writes of each session's last transaction, which may use several connections.</summary>
    private readonly Dictionary<string, List<MongoWrite>> _transactions = [];
    private readonly HashSet<string> _changed = [];    // the sessions whose transaction has found a document

    /// <summary>Returns null for a command that only concerns the server, a session or the schema.</summary>
    public DataAccess? AccessOf(MongoCommand command)
    {
        if (command.Body.Has("startTransaction"))
        {
            _transactions[command.Session] = [];
            _changed.Remove(command.Session);
        }
        var transaction = command.IsInTransaction ? _transactions.GetValueOrDefault(command.Session) : null;
        transaction?.AddRange(command.Writes);
        return command.Kind switch
        {
            MongoCommandKind.Write => Write(command.Writes) with
            {
                IsCommit = !command.IsInTransaction, MayFailInPart = PartialWrites.Suits(command),
            },
            MongoCommandKind.Commit when transaction is [_, ..] => Write(transaction) with
            {
                Words = $"committed its {Some(transaction.Select(static one => PhrasesOf(one).Noun))}",
                IsCommit = true,
                Values = "",
            },
            MongoCommandKind.Read when command.ChangeStream is null => Read(command, "find in", "read"),
            MongoCommandKind.Read => Read(command, "watch", "began to watch"),
            MongoCommandKind.More when cursors.Awaits(command) =>
                Read(command, "follow", "awaited changes of"),
            MongoCommandKind.More => Read(command, "get more of", "read more of"),
            _ => null,
        };
    }

    /// <summary>Called with the response to each command.</summary>
    public string OnAnswered(MongoCommand command, BsonFields reply)
    {
        if ((MongoReplies.ErrorOf(reply) ?? reply.Document("writeConcernError")) is { } error)
        {
            return $"failed with {error["codeName"] ?? MongoReplies.CodeOf(reply)}";
        }
        if (command.Kind == MongoCommandKind.Commit)
        {
            return _changed.Contains(command.Session) ? "" : ServiceCall.NothingFound;
        }
        var count = MongoReplies.CountOf(reply);
        if (command.Kind == MongoCommandKind.Write && count != 0)
        {
            _changed.Add(command.Session);
            return "";
        }
        count ??= (reply["values"] as List<object?>)?.Count ?? MongoReplies.BatchOf(reply).Count;
        return count == 0 ? ServiceCall.NothingFound : $"got {CallWords.Count(count.Value, "document")}";
    }

    private static string Some(IEnumerable<string> names) => CallWords.Some(names.Distinct(), NamesMax);

    private static (string Order, string Past, string Noun) PhrasesOf(MongoWrite write)
    {
        var name = write.Place.Collection;
        return write.Verb switch
        {
            MongoVerb.Insert => ($"insert into {name}", $"inserted into {name}", $"insert into {name}"),
            MongoVerb.Update => ($"update {name}", $"updated {name}", $"update of {name}"),
            _ => ($"delete from {name}", $"deleted from {name}", $"delete from {name}"),
        };
    }

    private static DataAccess Write(List<MongoWrite> writes)
    {
        var phrases = writes.ConvertAll(PhrasesOf);
        var access = new DataAccess(
            Some(phrases.Select(static one => one.Order)), Some(phrases.Select(static one => one.Past)))
        {
            Writes = [.. writes.Select(static one => $"{one.Place}").Distinct()],
        };
        return WithKeys(access, writes.Select(one => one.Verb == MongoVerb.Insert ? one.Fields : one.Filter));
    }

    private static DataAccess Read(MongoCommand command, string order, string past)
    {
        var names = Some(
            command.Places.Select(one => one.Collection is [] or ['$', ..] ? one.Database : one.Collection));
        var access = new DataAccess($"{order} {names}", $"{past} {names}")
        {
            Reads = [.. command.Places.Select(static one => $"{one}")],
        };
        var filters = command.Body.Documents("pipeline").Select(static stage => stage["$match"])
            .Append(command.Body["filter"] ?? command.Body["query"]);
        return WithKeys(access, filters.OfType<BsonFields>());
    }

    private static DataAccess WithKeys(DataAccess access, IEnumerable<BsonFields> documents)
    {
        var keys = documents.SelectMany(static one => one.Descendants())
            .Where(static one => one.Value is string or int or long
                or BsonScalar { Kind: BsonKind.ObjectId or BsonKind.Binary })
            .Take(KeysMax)
            .OrderBy(static one => one.Value is BsonScalar { Kind: BsonKind.ObjectId })    // it says little
            .Select(static one => Convert.ToString(one.Value, CultureInfo.InvariantCulture)!)
            .ToList();
        var shown = keys.Take(2 * NamesMax).Select(static one => CallWords.Short(one, ValueLengthMax));
        return access with { Keys = keys, Values = Some(shown) };
    }
}
