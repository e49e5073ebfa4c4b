using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>The responses of MongoDB that the relay writes for the fault `fail`.</summary>
internal static class MongoFailures
{
    private const string WriteErrors = "writeErrors";
    private const string ConcernError = "writeConcernError";
    private const string Index = "index";
    private const string Labels = "errorLabels";
    private const string Retryable = "RetryableWriteError";

    private static BsonFields DiskIsFull => Error(14_031, "OutOfDiskSpace", "out of disk space");

    /// <summary>Drivers retry this error. Unlike that of an election, it keeps their connections.</summary>
    private static BsonFields TimeIsOver => Error(262, "ExceededTimeLimit", "operation exceeded time limit");

    /// <summary>Returns an error without an effect, with the label that tells a driver to retry.</summary>
    public static BsonFields Of(SentMongo command, CallFailure how)
    {
        var (error, label) = (command, how) switch
        {
            ({ IsCommit: true }, _) => (TimeIsOver, Retryable),
            ({ IsInTransaction: true }, _) =>
                (Error(24, "LockTimeout", "unable to acquire a lock"), "TransientTransactionError"),
            ({ IsWrite: true }, CallFailure.Error) => (DiskIsFull, null),
            (_, CallFailure.Error) => (Error(146, "ExceededMemoryLimit", "exceeded memory limit"), null),
            _ => (TimeIsOver, command.IsRetryable ? Retryable : null),
        };
        error["ok"] = 0.0;
        if (label is not null)
        {
            error[Labels] = BsonFields.ListOf(label);
        }
        return error;
    }

    public static BsonFields NoWrite(SentMongo command) => command.Name == "update"
        ? new() { ["n"] = 0, ["nModified"] = 0, ["ok"] = 1.0 }
        : new() { ["n"] = 0, ["ok"] = 1.0 };

    /// <summary>Adds the error of one statement to the server's response to the others.</summary>
    public static BsonFields WithWriteError(BsonFields answer, SentMongo command, int refused)
    {
        var errors = answer.Documents(WriteErrors);
        if (!answer.IsTrue("ok") || (command.IsOrdered && errors.Count > 0))
        {
            return answer;    // the command has not reached the statement
        }
        foreach (var result in errors.Concat(answer.Documents("upserted")))
        {
            result.Change<int>(Index, index => index < refused ? index : index + 1);
        }
        var error = DiskIsFull;
        error[Index] = refused;
        answer[WriteErrors] = BsonFields.ListOf(errors.Append(error).OrderBy(static it => it.Number(Index)));
        return answer;
    }

    /// <summary>
    /// The primary has the write, and has waited for its secondaries in vain. Without a wtimeout it would
    /// wait for ever, so it steps down instead.
    /// </summary>
    public static BsonFields WithConcernError(BsonFields answer, SentMongo command)
    {
        if (!command.HasConcernTimeout)
        {
            answer[ConcernError] = Error(189, "PrimarySteppedDown", "the primary has stepped down");
            if (command.IsRetryable)
            {
                answer[Labels] = BsonFields.ListOf(Retryable);
            }
            return answer;
        }
        var error = Error(64, "WriteConcernFailed", "waiting for replication timed out");
        error["errInfo"] = BsonFields.Of("wtimeout", true);
        answer[ConcernError] = error;
        return answer;
    }

    /// <summary>Returns the error of a response in the words of a story, or null.</summary>
    public static string? NameOf(BsonFields answer)
    {
        if (answer.Documents(WriteErrors) is [var first, ..])
        {
            return $"error {first.Number("code")} for statement {first.Number(Index) + 1}";
        }
        var error = answer.Document(ConcernError) ?? answer;
        return error.Number("code") is { } code ? $"error {code}" : null;
    }

    private static BsonFields Error(int code, string name, string words) =>
        new() { ["code"] = code, ["codeName"] = name, ["errmsg"] = words };
}
