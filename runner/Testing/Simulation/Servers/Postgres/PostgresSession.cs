using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Sockets;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Joins a simulated connection to one real backend, and applies the session's timeouts.</summary>
internal sealed class PostgresSession(PostgresServer server, BridgedPeer peer) : BridgedSession(server, peer)
{
    private const int FirstPid = 100;
    private const int CancelKey = 1;
    private const byte Accepted = (byte)'S';    // the answers to a request for encryption
    private const byte Declined = (byte)'N';

    private readonly PostgresServer _server = server;
    private int _turn;           // counts the starts and the ends of batches, so that old timers lapse
    private int _transaction;    // counts the ends of transactions
    private bool _isInTransaction;
    private bool _hasChanged;    // whether the transaction has changed a row
    private bool _listens;
    private bool _hasSetRole;
    private bool _isHalfOpen;    // the backend is gone, and the client does not know

    /// <summary>The process id that programs see.</summary>
    public int Pid => FirstPid + Number;

    /// <summary>Null before the login and after the end.</summary>
    public PostgresBackend? Backend { get; private set; }

    /// <summary>True if the client only waits for notifications, and has no TCP keepalive.</summary>
    public bool IsSilentListener => _listens && Backend is { Batch: null }
        && !BridgedServers.Of(Client.Parts).KeptAlive.Contains((Client, _server.Product));

    public override void Terminate()
    {
        if (!_isHalfOpen)
        {
            EndWith(PostgresError.Terminated);
        }
    }

    /// <summary>
    /// Ends the backend without a packet, as when its host vanishes or a firewall forgets the connection. The
    /// run leaves the client time to notice by a keepalive or a poll.
    /// </summary>
    public void BecomeHalfOpen()
    {
        Client.Process.Scheduler.Assert(IsSilentListener);
        var node = Client.Process.Shard.Id.Node.Value;
        _isHalfOpen = true;
        _turn++;
        OnEnded();
        Client.Aimed.Failing.OnTrouble(node, CallWork.DoubtMs);
        Client.Journal.OnAftermath(node, $"no packet told {Client.Name} that its LISTEN had ended");
    }

    /// <summary>
    /// Cancels the running statement, if any. A COMMIT goes on, as one that waits for a disk.
    /// </summary>
    public void Cancel()
    {
        if (Delayed is PostgresBatch { Access: not null } batch && !EndsTransaction(batch))
        {
            Reject(batch, PostgresError.Cancelled);
        }
        else if (Backend is { Batch: not null } backend)
        {
            _server.Waits.Fail(backend, PostgresError.Cancelled);
        }
    }

    /// <summary>Called by the backend with the whole response to a batch.</summary>
    public void OnDone(PostgresBatch batch, List<PostgresMessage> response)
    {
        var backend = Backend!;
        if (backend.IsClosed)
        {
            Push(ToClient(response));
            End();
            return;
        }
        if (response.Find(static one => one.IsError) is { } error && _server.Real.IsOfGuard(error)
            && _server.Real.IsMadeSuperuser(backend.User)
            && !(_hasSetRole && _server.Real.Roles!.HasStandIns))
        {
            _server.FailRun($"PostgreSQL has refused SQL of {Client.Name}. {_server.Real.Explain(error)}");
        }
        var result = ResultOf(batch, response);
        var isIdle = backend.Status == BackendTransaction.Idle;
        _turn++;
        if (isIdle)
        {
            (_isInTransaction, _hasChanged) = (false, false);
            _transaction++;
        }
        else if (!_isInTransaction)
        {
            var transaction = _transaction;
            _isInTransaction = true;
            Later(
                SessionTimeouts.Transaction,
                PostgresError.TransactionTimeout,
                () => _transaction == transaction);
        }
        var turn = _turn;
        Later(
            isIdle ? SessionTimeouts.Idle : SessionTimeouts.IdleInTransaction,
            isIdle ? PostgresError.IdleSession : PostgresError.IdleInTransaction,
            () => _turn == turn && backend.Phase != BackendPhase.Copying);
        Respond(batch, ToClient(response), result);
    }

    public void FetchNotifications()
    {
        if (_listens && Backend is { Batch: null, Status: BackendTransaction.Idle } backend
            && backend.FetchNotifications() is [_, ..] notifications)
        {
            Push(ToClient(notifications));
        }
    }

    protected override void Execute(BridgedRequest request)
    {
        switch (request)
        {
            case PostgresBatch when _isHalfOpen:
                End(SocketError.ConnectionReset);
                break;
            case PostgresBatch batch:
                Start(batch);
                break;
            case PostgresHandshake { Code: PostgresHandshake.Terminate }:
                End();
                break;
            case PostgresHandshake { Code: PostgresHandshake.Cancel, Body: var body }:
                var pid = body.ReadInt();
                _server.LoggedIn.FirstOrDefault(one => one.Pid == pid)?.Cancel();
                End();
                break;
            case PostgresHandshake { Code: PostgresHandshake.Tls or PostgresHandshake.Kerberos } wish:
                Respond(request, wish.Code == PostgresHandshake.Tls ? [Accepted] : [Declined]);
                break;
            case PostgresHandshake when _server.Outage is { } how:
                EndWith(how == CallFailure.Throttled ? PostgresError.TooManyClients : PostgresError.Starting);
                break;
            default:
                LogIn((PostgresHandshake)request);
                break;
        }
    }

    protected override void Fail(BridgedRequest request, CallFailure how) => Reject(
        (PostgresBatch)request,
        request.Access!.Writes.Count > 0 && how == CallFailure.Error ? PostgresError.DiskFull
        : how == CallFailure.Error || EndsTransaction((PostgresBatch)request) ? PostgresError.OutOfMemory
        : PostgresError.StatementTimeout);

    protected override void OnEnded()
    {
        if (Backend is { } backend)
        {
            Backend = null;
            _server.Waits.End(backend);
        }
    }

    private static bool EndsTransaction(PostgresBatch batch) => batch.Statements is [{ Verb: "commit" }, ..];

    private void LogIn(PostgresHandshake login)
    {
        var user = login.Settings.GetValueOrDefault("user", "postgres");
        var name = login.Settings.GetValueOrDefault("database") is [_, ..] given ? given : user;
        if (!_server.Databases.Has(name))
        {
            _server.FailRun($"{Client.Name} connected to the database {name}, but the test has only "
                + $"{CallWords.List(_server.Databases.Declared)} there. Correct the name, or add this "
                + $"line:\n\n    cluster.UsePostgres(\"{_server.Address}/{name}\");\n");
            return;
        }
        try
        {
            Backend = new PostgresBackend(_server, this, _server.Databases.Open(name), login.Settings);
        }
        catch (PostgresRefusalException refusal) when (refusal.Error.IsFatal)
        {
            Push(refusal.Error.Bytes);
            End();
            return;
        }
        catch (InvalidOperationException error)
        {
            _server.FailRun($"the database {name} cannot be created. {error.Message}");
            return;
        }
        Respond(login, PostgresMessage.Join(
        [
            PostgresMessage.Of(BackendCode.Authentication, PostgresMessage.Int(0)),
            .. Backend.Greeting,
            PostgresMessage.Of(
                BackendCode.KeyData, [.. PostgresMessage.Int(Pid), .. PostgresMessage.Int(CancelKey)]),
            PostgresMessage.Ready(BackendTransaction.Idle),
        ]));
    }

    private void Start(PostgresBatch batch)
    {
        _turn++;
        foreach (var statement in batch.Statements)
        {
            _listens |= statement.Verb == "listen" || statement.Body?.Mentions("listen") == true;
            _server.HasSessionReaders |= statement is { Verb: "create" or "prepare", SeesSessions: true };
            _server.HasPolicies |= statement.EnablesPolicies;
            _hasSetRole |= statement.Verb == "set" && statement.Mentions("role|authorization");
            if (statement.ServerWidePart is not null)
            {
                _server.Databases.MayHaveChanged = true;
                _server.Databases.Dispose();
            }
            if (statement.ServerWidePart == "DROP DATABASE")
            {
                _server.Readers.Find(one => statement.Mentions(one.Database))?.Dispose();
            }
        }
        if (_server.HasPolicies && batch.Access is not null && !_hasSetRole
            && _server.Real.IsMadeSuperuser(Backend!.User))
        {
            Client.Journal.Tally.Gaps.UsersAbovePolicies.Add(Backend.User);
        }
        _server.Real.Roles?.CreateStandIns();
        _server.Waits.Run(Backend!, batch);
    }

    /// <summary>Fails the batch at its first statement, which also fails its transaction.</summary>
    private void Reject(PostgresBatch batch, PostgresError error)
    {
        if (_isHalfOpen)
        {
            End(SocketError.ConnectionReset);
            return;
        }
        _server.Waits.SetClocks();
        Backend!.FailTransaction(endsIt: EndsTransaction(batch));
        OnDone(batch, [error.Message, PostgresMessage.Ready(Backend.Status)]);
        _server.Waits.Settle();
    }

    private void EndWith(PostgresError error)
    {
        if (!HasEnded)
        {
            Push(error.Message.Bytes);
            End();
        }
    }

    private void Later(string timeout, PostgresError error, Func<bool> applies)
    {
        if (Backend!.Timeouts[timeout] is > 0 and var ms)
        {
            _server.After(ms, () =>
            {
                if (applies())
                {
                    EndWith(error);
                }
            });
        }
    }

    private string ResultOf(PostgresBatch batch, List<PostgresMessage> response)
    {
        if (response.Find(static one => one.IsError) is { } error)
        {
            return $"failed with {error.SqlState}";
        }
        var tags = response.Where(static one => one.Type == BackendCode.CommandComplete)
            .Select(static one => one.Tag)
            .ToList();
        var hasChanged = batch.Statements.Any(static one => one.Tables.Writes.Count > 0)
            ? tags.Exists(static tag => !tag.EndsWith(" 0", StringComparison.Ordinal))
            : tags.Exists(static tag => tag.StartsWith("COPY", StringComparison.Ordinal));
        _hasChanged |= hasChanged;
        var rows = response.Count(static one => one.Type == BackendCode.DataRow);
        return batch.Access switch
        {
            { IsCommit: true } when tags is ["ROLLBACK"] => "rolled back",
            { IsCommit: true } => _hasChanged ? "" : ServiceCall.NothingFound,
            { Writes.Count: > 0 } => hasChanged ? "" : ServiceCall.NothingFound,
            _ => rows switch { 0 => ServiceCall.NothingFound, 1 => "got one row", _ => $"got {rows} rows" },
        };
    }

    /// <summary>A notification begins with the process id of its sender.</summary>
    private byte[] ToClient(List<PostgresMessage> messages) => PostgresMessage.Join(messages.Select(message =>
    {
        if (message.Type != BackendCode.Notification)
        {
            return message;
        }
        var real = message.ReadInt();
        var pid = _server.Waits.PidOf(real) ?? FirstPid;
        return PostgresMessage.Of(BackendCode.Notification, [.. PostgresMessage.Int(pid), .. message.Rest]);
    }));
}
