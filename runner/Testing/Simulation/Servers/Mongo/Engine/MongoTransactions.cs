using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Follows the open transactions, ends them in virtual time, and finds the commands that would wait for one.
/// Such a command is not sent, so the real server never waits.
/// </summary>
internal sealed class MongoTransactions(RealMongo real, BridgedServer server)
{
    private const long LifetimeMs = 60_000;    // the default of transactionLifetimeLimitSeconds
    private const long SweepMs = 30_000;       // the server looks for expired transactions this often

    private readonly BsonFields _trialSession = BsonFields.Of("id", "trial");
    private readonly HashSet<(string Session, long? Number)> _expired = [];
    private long _trialCount;

    /// <summary>The oldest first. Each session has at most one.</summary>
    public List<MongoTransaction> Open { get; } = [];

    /// <summary>Called when a transaction has ended in any way.</summary>
    public required Action Ended { get; init; }

    public MongoTransaction? Of(MongoCommand command) =>
        Open.Find(one => one.Session == command.Session && one.Number == command.TransactionNumber);

    /// <summary>
    /// Returns the other transactions that have written a collection that the command writes.
    /// </summary>
    public List<MongoTransaction> RivalsOf(MongoCommand command) => Open.FindAll(one =>
        one.Session != command.Session && command.Writes.Exists(write => one.Written.Contains(write.Place)));

    /// <summary>A later number ends the session's transaction, for example after a lost abort.</summary>
    public void OnArrived(MongoCommand command) => Open
        .FindAll(one => one.Session == command.Session && one.Number < command.TransactionNumber)
        .ForEach(Abort);

    /// <summary>Takes a command outside any transaction. Returns those that it may be waiting for.</summary>
    public List<MongoTransaction> BlockersOf(MongoCommand command)
    {
        if (command.Kind == MongoCommandKind.Schema || command.OutputStage?.Has("$out") == true)
        {
            var locked = command.Writes is [var output] ? [output.Place] : command.Places;
            var users = Open.FindAll(one => locked.Any(place => one.Used.Any(place.Covers)));
            return users is [] || NeedsExclusiveLock(command) ? users : [];
        }
        var rivals = RivalsOf(command);
        return rivals is [] || command.OutputStage is not null || Conflicts(command) ? rivals : [];
    }

    /// <summary>Called with the real response to each command of a transaction.</summary>
    public void OnAnswered(MongoCommand command, BsonFields reply, ProcessHost client)
    {
        var transaction =
            Of(command) ?? (command.Body.Has("startTransaction") ? Begin(command, client) : null);
        if (transaction is null)
        {
            // A frozen service may end for this, as it may for the timeout of its client.
            if (_expired.Contains((command.Session, command.TransactionNumber)))
            {
                client.Calls.Failures.OnFailed(server.Product.Name);
            }
            return;
        }
        transaction.Used.UnionWith(command.Places);
        transaction.Written.UnionWith(command.Writes.Select(static one => one.Place));
        var hasEnded = MongoReplies.ErrorOf(reply) is null
            ? command.Kind is MongoCommandKind.Commit or MongoCommandKind.Abort
            : !HasSurvived(transaction);
        if (hasEnded)
        {
            Remove(transaction);
        }
    }

    /// <summary>Does nothing if the transaction has ended.</summary>
    public void Abort(MongoTransaction transaction)
    {
        if (Open.Contains(transaction))
        {
            real.Send(MongoLink.Admin, transaction.Join(BsonFields.Of("abortTransaction", 1)));
            Remove(transaction);
        }
    }

    private MongoTransaction Begin(MongoCommand first, ProcessHost client)
    {
        var now = client.World.Now;
        var begun = new MongoTransaction(first.Body.Document("lsid") ?? new(), first.TransactionNumber ?? 0)
        {
            Client = client, BeganAt = now, Database = first.Place.Database, ApiFields = first.ApiFields,
        };
        Open.Add(begun);
        server.After(LifetimeMs + SweepMs - (now.MsSince(default) % SweepMs), () => Expire(begun));
        return begun;
    }

    private void Expire(MongoTransaction transaction)
    {
        if (Open.Contains(transaction))
        {
            _expired.Add((transaction.Session, transaction.Number));
            server.Host.Journal.OnServerEvent(
                $"MongoDB aborted a transaction of {transaction.Client.Name} that was open for over a "
                    + "minute");
            Abort(transaction);
        }
    }

    private void Remove(MongoTransaction transaction)
    {
        var wasOpen = Open.Remove(transaction);
        server.Host.Process.Scheduler.Assert(wasOpen, "a transaction of MongoDB ends once");
        Ended();
    }

    /// <summary>Most errors abort a transaction, but not all.</summary>
    private bool HasSurvived(MongoTransaction transaction) =>
        real.Send(transaction.Database, transaction.Join(BsonFields.Of("find", "testbed"))).IsTrue("ok");

    /// <summary>Programs often create their indexes again, which waits for nothing.</summary>
    private bool NeedsExclusiveLock(MongoCommand command)
    {
        if (command.Name != "createindexes")
        {
            return command.Name != "create";
        }
        var (database, collection) = command.Place;
        var listed = real.Send(database, BsonFields.Of("listIndexes", collection));
        var names = MongoReplies.BatchOf(listed).Select(static index => index.Text("name"));
        return listed.IsTrue("ok")
            && command.Body.Documents("indexes").Exists(index => !names.Contains(index.Text("name")));
    }

    /// <summary>Tries the write in a transaction, where a conflict is an error and not a wait.</summary>
    private bool Conflicts(MongoCommand command)
    {
        _trialCount++;
        var trial = new MongoTransaction(_trialSession, _trialCount) { Client = server.Host };
        var body = trial.Join(command.Body.Copy());
        body.Remove(["writeConcern", "readConcern", .. command.ApiFields.Select(static one => one.Name)]);
        body["startTransaction"] = true;
        var code = MongoReplies.CodeOf(real.Send(new MongoCommand(body)));
        real.Send(MongoLink.Admin, trial.Join(BsonFields.Of("abortTransaction", 1)));

        // Any error ends the trial, but an unordered or retried batch would go on to its other statements.
        return code == MongoCode.WriteConflict || (code is not null && command.Writes.Count > 1);
    }
}
