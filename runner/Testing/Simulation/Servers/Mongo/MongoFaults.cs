using System;
using System.Collections.Generic;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Gives faults the errors and the labels that decide whether a driver or a program retries.
/// </summary>
internal sealed class MongoFaults(MongoTransactions transactions, BridgedServer server)
{
    private const MongoCode Election = MongoCode.InterruptedDueToReplStateChange;
    private const string InterruptedText = "operation was interrupted";
    private const string Retryable = MongoErrors.Retryable;
    private const long StuckMs = 1_000;
    private const int QuickConflictsMax = 20;
    private const long ConflictMsMax = 2_000;
    private const int AgePerDelay = 8;

    private readonly HashSet<(string Session, long? Number)> _losingAgain = [];
    private readonly Dictionary<string, long> _executed = [];    // each session's last write with an effect

    /// <summary>Only a write with a number is retried by its driver.</summary>
    public static BsonFields Interrupted(MongoCommand command) =>
        MongoErrors.Of(Election, InterruptedText, command.TransactionNumber is null ? [] : [Retryable]);

    /// <summary>Whether a driver repeats a write that has had an effect, in full or in part.</summary>
    public bool IsRetry(MongoCommand command) => !command.IsInTransaction
        && _executed.TryGetValue(command.Session, out var number) && number == command.TransactionNumber;

    /// <summary>Called for each command that may have had an effect.</summary>
    public void OnEffect(MongoCommand command)
    {
        if (command.TransactionNumber is { } number)
        {
            _executed[command.Session] = number;
        }
    }

    /// <summary>Returns an error that the command could get, and gives it the effect of that error.</summary>
    public BsonFields Fail(MongoCommand command, CallFailure how)
    {
        var (open, isBusy) = (transactions.Of(command), how == CallFailure.Throttled);

        // The retry of a write or a commit that has taken effect must never look like its failure.
        if (IsRetry(command) || (command.Kind == MongoCommandKind.Commit && (open is null || isBusy)))
        {
            return MongoErrors.Of(MongoCode.NotWritablePrimary, "not primary", Retryable);
        }
        if (open is not null)
        {
            transactions.Abort(open);
        }
        return command.IsInTransaction
            ? MongoErrors.InTransaction(command.Kind == MongoCommandKind.Write, isBusy)
            : Refused(command, isBusy);
    }

    /// <summary>
    /// Called for each call that is carried out. A driver hides one lost response by its retry. A longer
    /// break also loses the second response, and only then the program cannot know the outcome.
    /// That is the case which tests the program, so two of three breaks are long.
    /// </summary>
    public void OnExecuted(MongoCommand command, ServiceCall call)
    {
        OnEffect(command);
        var write = (command.Session, command.TransactionNumber);
        if (_losingAgain.Remove(write))
        {
            call.LosesResponse = true;
        }
        else if (call.LosesResponse && write.TransactionNumber is not null
            && server.Random("mongo retries").Chance(2, 3))
        {
            _losingAgain.Add(write);
        }
    }

    /// <summary>
    /// Called for each WriteConflict. Returns the time that its response takes. WithTransaction retries
    /// without a pause, so the transaction of a killed process would cost thousands of commands.
    /// </summary>
    public long OnConflict(MongoCommand command, ServiceCall? call)
    {
        if (transactions.RivalsOf(command) is not [var oldest, ..] rivals)
        {
            return 0;
        }
        var (host, ageMs) = (server.Host, server.Host.World.Now.MsSince(oldest.BeganAt));
        rivals.ForEach(rival => host.Aimed.Races.OnBlocked(call, rival.Client));
        if (ageMs > StuckMs || !oldest.Client.Calls.IsLive)
        {
            host.Aimed.Races.OnWaitTimedOut(call);
        }
        oldest.ConflictCount++;
        return oldest.ConflictCount > QuickConflictsMax ? Math.Min(ageMs / AgePerDelay, ConflictMsMax) : 0;
    }

    private static BsonFields Refused(MongoCommand command, bool isBusy) => (command.Kind, isBusy) switch
    {
        (MongoCommandKind.More, _) =>
            MongoErrors.Of(Election, InterruptedText, "ResumableChangeStreamError"),
        (_, true) => Interrupted(command),
        _ => MongoErrors.Lasting(command.Kind == MongoCommandKind.Write),
    };
}
