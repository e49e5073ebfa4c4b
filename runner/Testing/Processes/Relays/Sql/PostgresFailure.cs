using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Makes PostgreSQL itself fail in place of one statement, so that the transaction is in the state after a
/// real error. Only the words of the error are replaced.
/// </summary>
/// <param name="carrier">The Query or Execute message with the statement.</param>
/// <param name="victim">The statement.</param>
/// <param name="how">Selects the error.</param>
/// <param name="level">The isolation of the statement's transaction.</param>
internal sealed class PostgresFailure(
    PostgresMessage carrier, SentSql victim, CallFailure how, SqlIsolation level)
{
    /// <summary>No column or portal has this name. The server's error repeats it in any language.</summary>
    private const string Missing = "fault_of_testbed";
    private const string Own = "rollback_of_testbed";

    private static readonly Regex OnlyAddsRows = Patterns.Of(@"^(insert|copy)\b(?!.*\bon conflict\b)");

    /// <summary>The responses to the rollback in the extended protocol, from last to first.</summary>
    private static readonly BackendCode[] RollbackResponses =
    [
        BackendCode.CloseComplete, BackendCode.CommandComplete, BackendCode.BindComplete,
        BackendCode.ParseComplete,
    ];

    /// <summary>The server shuts down between a commit and its response, as in a failover.</summary>
    public static ServerReply AfterEffect =>
        new(PostgresError.Terminated.Message.Bytes, PostgresError.Terminated.Code) { EndsConnection = true };

    private bool IsCommit => victim.Effect == SqlEffect.Commit;

    private bool IsSimpleQuery => carrier.RequestType == FrontendCode.Query;

    /// <summary>Whether the statement may meet a row that has changed since its snapshot was taken.</summary>
    private bool MayMeetNewerRow => level != SqlIsolation.ReadCommitted
        && victim.Effect is SqlEffect.Write or SqlEffect.Lock
        && !OnlyAddsRows.IsMatch(victim.Text);

    public List<PostgresMessage> Provoke(List<PostgresMessage> messages) =>
        [.. messages.SelectMany(message => message == carrier ? Substitute() : [message])];

    /// <summary>Changes nothing if an earlier statement has failed by itself.</summary>
    public void Reword(List<PostgresMessage> replies)
    {
        var at = replies.FindIndex(
            static it => it.IsError && it.BodyText().Contains(Missing, StringComparison.Ordinal));
        if (at < 0)
        {
            return;
        }
        replies[at] = Error().Message;
        if (!IsCommit)
        {
            return;
        }

        // The client must not see the responses to the rollback.
        foreach (var type in IsSimpleQuery ? [BackendCode.CommandComplete] : RollbackResponses)
        {
            at = replies.FindLastIndex(at - 1, it => it.Type == type);
            replies.RemoveAt(at);
        }
    }

    private PostgresMessage[] Substitute()
    {
        if (IsSimpleQuery)
        {
            var before = carrier.BodyText()[..victim.Start] + (IsCommit ? "ROLLBACK;" : "");
            return [RelayedPostgres.Request(FrontendCode.Query, $"{before}SELECT {Missing}\0")];
        }

        // A name keeps the client's unnamed statement usable.
        PostgresMessage[] rollback =
        [
            RelayedPostgres.Request(FrontendCode.Parse, $"{Own}\0ROLLBACK\0\0\0"),
            RelayedPostgres.Request(FrontendCode.Bind, $"\0{Own}\0\0\0\0\0\0\0"),
            RelayedPostgres.Request(FrontendCode.Execute, "\0\0\0\0\0"),
            RelayedPostgres.Request(FrontendCode.Close, $"S{Own}\0"),
        ];
        var failing = RelayedPostgres.Request(FrontendCode.Execute, $"{Missing}\0\0\0\0\0");
        return [.. IsCommit ? rollback : [], failing];
    }

    private PostgresError Error() => (victim.Effect, how) switch
    {
        (_, CallFailure.Error) when MayMeetNewerRow => PostgresError.ConcurrentUpdate,
        (_, CallFailure.Throttled) when MayMeetNewerRow => PostgresError.Deadlock,
        (SqlEffect.Write or SqlEffect.Lock, CallFailure.Error) => PostgresError.Deadlock,
        (_, CallFailure.Error) when level == SqlIsolation.Serializable => PostgresError.NotSerializable,
        (not SqlEffect.Commit, CallFailure.Throttled) => PostgresError.LockTimeout,
        (SqlEffect.Read, CallFailure.Error) => PostgresError.StatementTimeout,
        _ => PostgresError.OutOfMemory,
    };
}
