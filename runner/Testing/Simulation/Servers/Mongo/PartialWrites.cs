using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Carries out the forms of the fault "fail" in which a write outside a transaction has some effect, or fails
/// although its response says "ok".
/// </summary>
/// <remarks>
/// <code>
/// error       the disk becomes full at one statement: writeErrors
///             the write takes effect, and its wtimeout runs out: writeConcernError
/// throttled   an election interrupts the write at one statement: an error of the command
///             the write takes effect, and the primary steps down: writeConcernError
/// </code>
/// </remarks>
internal sealed class PartialWrites(MongoEngine engine, Prng random)
{
    /// <summary>Whether the command can fail in these ways.</summary>
    public static bool Suits(MongoCommand command) => command.Writes is [_, ..]
        && command is { Kind: MongoCommandKind.Write, IsInTransaction: false, OutputStage: null };

    /// <summary>Returns null if the command must fail as a whole. It has had no effect then.</summary>
    public PartialWrite? TryFail(MongoCommand command, CallFailure how, ProcessHost client)
    {
        if (!Suits(command) || random.Chance(1, 4))
        {
            return null;
        }
        var isElection = how == CallFailure.Throttled;
        var mayTimeOut = command.Body.Document("writeConcern") is { } concern
            && concern.Number("wtimeout") > 0 && concern.Number("w") is not (0 or 1);
        if ((isElection || mayTimeOut) && random.Chance(1, 2))
        {
            return WithoutReplication(command, isElection, client);
        }
        return StatementsName(command) is null ? null : Interrupted(command, isElection, client);
    }

    /// <summary>The other commands have no writeErrors.</summary>
    private static string? StatementsName(MongoCommand command) => command.Name switch
    {
        "insert" => "documents",
        "update" => "updates",
        "delete" => "deletes",
        _ => null,
    };

    /// <summary>Returns a statement for the first of many documents; null if it changes only one.</summary>
    private static BsonFields? FirstStepOf(MongoWrite write)
    {
        var step = write.Fields.Copy();
        switch (write.Verb)
        {
            case MongoVerb.Update when step.IsTrue("multi"):
                step.Remove("multi", "upsert");
                return step;
            case MongoVerb.Delete when step.Number("limit") == 0:
                step["limit"] = 1;
                return step;
            default:
                return null;
        }
    }

    /// <summary>An unordered write goes on after an error, but the disk stays full.</summary>
    private static void AddWriteErrors(BsonFields reply, MongoCommand command, int doneCount)
    {
        var isOrdered = command.Body["ordered"] is not false;
        var errors = reply.Documents("writeErrors");
        var failedCount = !isOrdered ? command.Writes.Count - doneCount : errors is [] ? 1 : 0;
        errors.AddRange(Enumerable.Range(doneCount, failedCount).Select(MongoErrors.OfStatement));
        reply["writeErrors"] = BsonFields.ListOf(errors);
    }

    private PartialWrite? WithoutReplication(MongoCommand command, bool isElection, ProcessHost client)
    {
        if (engine.Run(command, client).Reply is not { } reply)
        {
            return null;
        }
        MongoErrors.AddLostSecondaries(reply, !isElection, command.TransactionNumber is not null);
        return new(reply, MongoReplies.ErrorOf(reply) is null ? ", but it took effect" : "");
    }

    /// <summary>The statements keep their numbers, so a driver's retry does not repeat them.</summary>
    private PartialWrite? Interrupted(MongoCommand command, bool isElection, ProcessHost client)
    {
        var doneCount = random.Below(command.Writes.Count);
        var done = command.Writes.Take(doneCount).Select(static write => write.Fields).ToList();
        if (RunOnly(command, done, client) is not { } reply)
        {
            return null;
        }
        if (!reply.IsTrue("ok"))
        {
            return new(reply, "");
        }
        var words = doneCount > 0 ? $", after {doneCount} of {command.Writes.Count} statements" : "";
        if (!reply.Has("writeErrors") && FirstStepOf(command.Writes[doneCount]) is { } step
            && RunOnly(command, [step], client)?.Number("n") > 0)
        {
            words += ", when it had changed one of its documents";
        }
        if (isElection)
        {
            return new(MongoFaults.Interrupted(command), words);
        }
        AddWriteErrors(reply, command, doneCount);
        return new(reply, words);
    }

    /// <summary>Returns null if the statements would wait for a transaction.</summary>
    private BsonFields? RunOnly(MongoCommand command, List<BsonFields> statements, ProcessHost client)
    {
        if (statements is [])
        {
            return command.Name == "update"
                ? MongoReplies.Ok(("n", 0), ("nModified", 0))
                : MongoReplies.Ok(("n", 0));
        }
        var body = command.Body.Copy();
        body[StatementsName(command)!] = BsonFields.ListOf(statements);
        return engine.Run(new MongoCommand(body), client).Reply;
    }
}

/// <summary>The result of a write that has failed in part.</summary>
/// <param name="Reply">The response.</param>
/// <param name="Effect">Completes "failed with ..." in the story.</param>
internal sealed record PartialWrite(BsonFields Reply, string Effect);
