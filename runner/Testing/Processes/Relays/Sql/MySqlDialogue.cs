using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>Relays a connection to MySQL or MariaDB. A request is one command.</summary>
internal sealed class MySqlDialogue(TappedLink link, TlsChoice tls)
{
    /// <summary>In MariaDB, this id means the statement that was prepared last.</summary>
    private const long LastId = uint.MaxValue;

    private static readonly byte[] NoAttributes = [0, 1];

    private static readonly Refusal Deadlock =
        new(1213, "40001", "Deadlock found when trying to get lock; try restarting transaction", true);

    private static readonly Refusal LockTimeout =
        new(1205, "HY000", "Lock wait timeout exceeded; try restarting transaction", false);

    private static readonly Refusal Interrupted =
        new(1317, "70100", "Query execution was interrupted", false);

    private static readonly Refusal FailedCommit = new(1180, "HY000", "Got error 28 during COMMIT", true);

    private static readonly Refusal Shutdown = new(1053, "08S01", "Server shutdown in progress", false);

    private readonly MySqlLogin _login = new(link, tls);
    private readonly Dictionary<long, MySqlPrepared> _prepared = [];

    /// <summary>Must not be used before the login.</summary>
    private MySqlResponses Responses => field ??= new(link.Server, _login.HasEof);

    /// <summary>Returns when it cannot follow, and says what the remaining bytes are.</summary>
    public async Task<ServerProtocol> Follow()
    {
        if (await _login.Follow() is not ServerProtocol.MySql and var other)
        {
            return other;
        }
        while (!Responses.AwaitsFile && await link.NextSender() == link.Client)
        {
            await link.Client.Require(5);
            var command = (MySqlCommand)link.Client.Unread[4];
            if (!Enum.IsDefined(command) || link.Client.Unread is [0, 0, 0, ..])
            {
                break;    // such as a request for the binary log
            }
            var packet = await MySqlPacket.Read(link.Client);
            await (command switch
            {
                MySqlCommand.ChangeUser => _login.ChangeUser(packet),
                MySqlCommand.CloseStatement or MySqlCommand.SendLongData => PassUnanswered(command, packet),
                _ => Call(command, packet),
            });
        }
        return ServerProtocol.Unknown;
    }

    private Task PassUnanswered(MySqlCommand command, MySqlPacket packet)
    {
        var id = packet.Fields().Little(4);
        if (command == MySqlCommand.CloseStatement)
        {
            _prepared.Remove(id);
        }
        else if (_prepared.TryGetValue(id, out var statement))
        {
            statement.HasLongData = true;
        }
        return link.Server.Send(packet.ToBytes());
    }

    private Task Call(MySqlCommand command, MySqlPacket packet)
    {
        var (statements, payload) = Read(command, packet);
        var (first, prepares) = (statements.FirstOrDefault(), command == MySqlCommand.Prepare);
        var shape = SentSql.ShapeOf(prepares || command == MySqlCommand.Query ? payload : [], first);
        var shown = first is null
            ? $"the command {CallWords.Name(command)}"
            : (prepares ? "PREPARE " : "") + SentSql.Show(statements);
        var request = new ServerRequest(ServerProtocol.MySql, shown, shape)
        {
            CanFail = !prepares && first is { CanFail: true }
                && (first.Effect != SqlEffect.Commit || Responses.IsInTransaction),
            CanFailAfterEffect = !prepares && SentSql.Commits(statements, !Responses.CommitsByItself)
                && (first!.Effect != SqlEffect.Commit || Responses.IsInTransaction),
            Changes = !prepares && statements.Exists(static it => it.Changes),
        };
        return link.Call(request, Perform, FailAfterEffect);

        ServerReply FailAfterEffect(ServerReply _) =>
            new(ErrorOf(packet, Shutdown).ToBytes(), $"{Shutdown.Code}") { EndsConnection = true };

        async Task<ServerReply> Perform(CallFailure? failure)
        {
            var replies =
                failure is { } how ? [await Fail(packet, first!, how)] : await Responses.To(payload);
            if (prepares)
            {
                OnPrepared(first, replies[0]);
            }
            var bytes = replies.SelectMany(static it => it.ToBytes()).ToArray();
            return new(bytes, replies.LastOrDefault()?.Failure);
        }
    }

    private (List<SentSql> Statements, byte[] Payload) Read(MySqlCommand command, MySqlPacket packet)
    {
        var fields = packet.Fields();
        if (command is MySqlCommand.Execute or MySqlCommand.BulkExecute
            && _prepared.TryGetValue(fields.Little(4), out var prepared))
        {
            var (sql, payload) = prepared.Bind(packet.Payload);
            return ([sql], payload);
        }

        var hasText = command == MySqlCommand.Prepare || (command == MySqlCommand.Query
            && (!_login.HasQueryAttributes || fields.Take(2).SequenceEqual(NoAttributes)));
        var text = hasText ? Encoding.Latin1.GetString(fields.Rest) : "";
        return (SentSql.Split(text, ServerProtocol.MySql), packet.Payload);
    }

    private void OnPrepared(SentSql? sql, MySqlPacket reply)
    {
        _prepared.Remove(LastId);
        if (sql is not null && reply.Failure is null)
        {
            var fields = reply.Fields();
            var (id, _, parameterCount) = (fields.Little(4), fields.Little(2), (int)fields.Little(2));
            _prepared[id] = _prepared[LastId] = new(sql, parameterCount, _login.HasQueryAttributes);
        }
    }

    /// <summary>Puts the server into the state that the error implies.</summary>
    private async Task<MySqlPacket> Fail(MySqlPacket packet, SentSql sql, CallFailure how)
    {
        var refusal = (sql.Effect, how) switch
        {
            (not SqlEffect.Read, CallFailure.Error) => Deadlock,
            (SqlEffect.Commit, _) => FailedCommit,
            (_, CallFailure.Unavailable) => Interrupted,
            _ => LockTimeout,
        };
        if (packet.Payload[0] != (int)MySqlCommand.Query)
        {
            // The reset drops long data, as an execution does.
            await Responses.To([(byte)MySqlCommand.ResetStatement, .. packet.Payload[1..5]]);
        }
        byte[] query = [(byte)MySqlCommand.Query, .. _login.HasQueryAttributes ? NoAttributes : []];
        if (refusal.RollsBack && await Responses.To([.. query, .. "ROLLBACK"u8]) is [{ Failure: not null }])
        {
            refusal = LockTimeout;    // an XA transaction is still open
        }
        return ErrorOf(packet, refusal);
    }

    private static MySqlPacket ErrorOf(MySqlPacket packet, Refusal refusal)
    {
        var words = Encoding.ASCII.GetBytes($"#{refusal.State}{refusal.Words}");
        var (high, low) = Math.DivRem(refusal.Code, 256);
        return new(packet.NextSequence, [0xff, (byte)low, (byte)high, .. words]);
    }

    private sealed record Refusal(int Code, string State, string Words, bool RollsBack);
}
