using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Relays a connection to PostgreSQL. A request is all messages that the client sends before it waits.
/// </summary>
internal sealed class PostgresDialogue(TappedLink link, TlsChoice tls)
{
    private readonly PostgresProgress _progress = new();
    private readonly PostgresStatements _statements = new();
    private readonly PostgresIsolation _isolation = new();

    /// <summary>The client's messages that the server has not seen yet.</summary>
    private readonly List<PostgresMessage> _held = [];

    /// <summary>Returns when it cannot follow, and says what the remaining bytes are.</summary>
    public async Task<ServerProtocol> Follow()
    {
        if (await new PostgresStartup(link, tls).Follow() is not ServerProtocol.Postgres and var other)
        {
            return other;
        }
        while (!_progress.IsStreaming)
        {
            if (await link.NextSender() == link.Server)
            {
                await link.Client.Send((await Receive()).Bytes);    // such as a notification
                continue;
            }
            var count = 0;
            do
            {
                _held.Add(await RelayedPostgres.Read(link.Client));
                count = IsFollowedByMore(_held[^1].RequestType) ? count : _held.Count;
            }
            while (!link.Client.Unread.IsEmpty);
            if (count > 0)
            {
                await Call(_held[..count]);
                _held.RemoveRange(0, count);
            }
        }
        await link.Server.Send(PostgresMessage.Join(_held));
        return ServerProtocol.Unknown;
    }

    /// <summary>A client does not wait for a response after these messages.</summary>
    private static bool IsFollowedByMore(FrontendCode type) => type is FrontendCode.Parse or FrontendCode.Bind
        or FrontendCode.Describe or FrontendCode.Execute or FrontendCode.Close or FrontendCode.CopyData;

    private Task Call(List<PostgresMessage> messages)
    {
        var all = messages
            .SelectMany(_statements.RunBy, (message, sql) => (message, sql, level: _isolation.Of(sql)))
            .ToList();
        var statements = all.ConvertAll(static it => it.sql);
        var (carrier, victim, level) =
            all.Where(it => CanFail(it.sql)).OrderBy(static it => !it.sql.Changes).FirstOrDefault();
        var texts = PostgresMessage.Join(
            messages.Where(static it => it.RequestType is FrontendCode.Query or FrontendCode.Parse));
        var shape = SentSql.ShapeOf(texts, victim ?? statements.FirstOrDefault());
        var shown = statements is [] ? Show(messages) : SentSql.Show(statements);
        var request = new ServerRequest(ServerProtocol.Postgres, shown, shape)
        {
            CanFail = victim is not null,
            CanFailAfterEffect = victim is not null
                && messages[^1].RequestType is FrontendCode.Query or FrontendCode.Sync
                && SentSql.Commits(statements, _progress.IsInTransaction),
            Changes = statements.Exists(static it => it.Changes)
                || messages.Exists(static it => it.RequestType == FrontendCode.CopyDone),
        };
        return link.Call(request, Perform, static _ => PostgresFailure.AfterEffect);

        async Task<ServerReply> Perform(CallFailure? how)
        {
            var failure = how is null ? null : new PostgresFailure(carrier, victim!, how.Value, level);
            var replies = await Exchange(failure?.Provoke(messages) ?? messages);
            failure?.Reword(replies);
            return new(PostgresMessage.Join(replies), replies.Find(static it => it.IsError)?.SqlState);
        }
    }

    private bool CanFail(SentSql sql) =>
        sql.CanFail && !_progress.HasFailed && (sql.Effect != SqlEffect.Commit || _progress.IsInTransaction);

    private static string Show(List<PostgresMessage> messages)
    {
        if (messages.Find(static it => it.RequestType == FrontendCode.Parse) is { } parse)
        {
            var sql = parse.BodyText().Split('\0')[1];
            return "PREPARE " + SentSql.Show(SentSql.Split(sql, ServerProtocol.Postgres));
        }
        return messages[^1].RequestType switch
        {
            FrontendCode.Terminate => "a logout",
            FrontendCode.CopyDone => "the rows of a COPY",
            _ => CallWords.Count(messages.Sum(static it => it.Bytes.Length), "byte"),
        };
    }

    private async Task<List<PostgresMessage>> Exchange(List<PostgresMessage> messages)
    {
        messages.ForEach(_progress.OnSent);

        // The server stops reading a large batch until its responses are read.
        var sending = link.Server.Send(PostgresMessage.Join(messages));
        var replies = new List<PostgresMessage>();
        while (_progress.AwaitsServer)
        {
            replies.Add(await Receive());
        }
        await sending;
        return replies;
    }

    private async Task<PostgresMessage> Receive()
    {
        var message = await RelayedPostgres.Read(link.Server);
        _progress.OnReceived(message);
        return message;
    }
}
