using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;
using static Testbed.Testing.Simulation.Servers.BackendPhase;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Runs the batches of one session on its real backend. <see cref="LockWaits"/> steers it.</summary>
internal sealed class PostgresBackend : IDisposable
{
    /// <summary>The first word of the notices with which Catalog.sql calls the bridge.</summary>
    public const string NoticeMark = "testbed:";

    private const string Savepoint = "testbed_batch";
    private const string Rollback = $"rollback to {Savepoint}; release {Savepoint};";
    private const string Failure = "select 1 / 0";

    private readonly PostgresServer _server;
    private readonly PostgresLink _link;
    private readonly long _openedAt;    // this and the other times are microseconds since 1970
    private List<PostgresMessage> _response = [];
    private List<string> _sequences = [];    // their values before a batch that can be taken back
    private long _beganAt;
    private long _changedAt;
    private bool _hasSavepoint;
    private bool _hasTimeouts;

    public PostgresBackend(
        PostgresServer server,
        PostgresSession session,
        PostgresDatabase database,
        IReadOnlyDictionary<string, string> login)
    {
        (_server, Session, Database) = (server, session, database);
        _openedAt = _beganAt = _changedAt = server.NowMicroseconds;
        var seed = server.Random("postgres").Below(int.MaxValue);
        User = login.GetValueOrDefault("user", "postgres");
        _link = server.Real.Connect(database.RealName, User,
        [
            .. login.Where(static one => one.Key is not ("user" or "database"))
                .SelectMany(WithVirtualTimeouts),
            "testbed.pid", $"{session.Pid}", "testbed.seed", $"{seed}", "testbed.now", $"{_openedAt}",
            "testbed.started", $"{server.StartedAtMicroseconds}",
        ]);
        _link.Unasked = message => _response.Add(message);
        Timeouts.Read(_link.Query($"set seed = 0.{seed}; {SessionTimeouts.DefiningSql}"));
    }

    public PostgresSession Session { get; }

    public string User { get; }

    public PostgresDatabase Database { get; }

    public SessionTimeouts Timeouts { get; } = new();

    public int RealPid => _link.Pid;

    public IEnumerable<PostgresMessage> Greeting => _link.Greeting;

    public BackendPhase Phase { get; private set; }

    /// <summary>A running batch does not change it. A COPY counts as an open transaction.</summary>
    public BackendTransaction Status { get; private set; } = BackendTransaction.Idle;

    /// <summary>The batch that has no response yet.</summary>
    public PostgresBatch? Batch { get; private set; }

    /// <summary>True while the real backend has the batch, and has not finished it.</summary>
    public bool IsBusy => IsReading || Phase == Sleeping;

    /// <summary>True while the real backend may send more without being woken.</summary>
    public bool IsReading => Phase is Prelude or Running or Waiting;

    /// <summary>True if the real server has ended the session, as DROP DATABASE can.</summary>
    public bool IsClosed => _link.IsClosed;

    /// <summary>True from <see cref="Send"/> until anything else has happened on the server.</summary>
    public bool CanBeTakenBack { get; set; }

    /// <summary>
    /// True while the backend's process is stopped, so that it cannot use a lock that it gets.
    /// </summary>
    public bool IsSuspended
    {
        get;
        set
        {
            if (field != value)
            {
                field = value;
                (value ? BackendSignals.Suspend : (Action<int>)BackendSignals.Resume)(RealPid);
            }
        }
    }

    /// <summary>Not null while the batch is in pg_sleep.</summary>
    public BackendSleep? Sleep { get; private set; }

    /// <summary>Not null while the batch waits for a lock, also if it was taken back.</summary>
    public LockWait? Wait { get; private set; }

    /// <summary>The error with which the batch must end if it waits.</summary>
    public PostgresError? DueError { get; set; }

    /// <summary>Counts the batches that have ended. A lock can only become free when this changes.</summary>
    public int EndedCount { get; private set; }

    /// <summary>Whether the backend would run a statement of the bridge now.</summary>
    private bool TakesSql => Phase is Idle or TakenBack && Status != BackendTransaction.Failed;

    public void Begin(PostgresBatch batch)
    {
        Invariant.Assert(Batch is null);
        (Batch, _changedAt) = (batch, _server.ClockMicroseconds);
        _beganAt = Status == BackendTransaction.Idle ? _changedAt : _beganAt;
        foreach (var statement in batch.Statements.Where(static one => one.MentionsTimeouts))
        {
            _hasTimeouts = true;
            Timeouts.Apply(statement);
        }
    }

    /// <summary>Sends the batch. A prelude in the same packet gives the backend the virtual time.</summary>
    /// <param name="mustBeUndoable">True if another backend waits, and cannot be suspended.</param>
    public void Send(bool mustBeUndoable)
    {
        var (batch, isInTransaction) = (Batch!, Status == BackendTransaction.Open);
        CanBeTakenBack = mustBeUndoable && TakesSql && batch.CanBeUndone(isInTransaction);
        _sequences = CanBeTakenBack ? Database.SaveSequences() : [];
        _hasSavepoint = CanBeTakenBack && isInTransaction;
        var hasPrelude = TakesSql && batch.Statements is not [{ Verb: "discard" or "begin" or "rollback" }];
        Become(hasPrelude ? Prelude : Running);
        if (hasPrelude)
        {
            var seesSessions =
                _server.HasSessionReaders || batch.Statements.Any(static one => one.SeesSessions);
            _link.Send(PostgresMessage.Query($"set testbed.now = '{_changedAt}';"
                + (isInTransaction ? $"set local testbed.began = '{_beganAt}';" : "")
                + (seesSessions ? _server.SessionsSql() : "")
                + (_hasSavepoint ? $"savepoint {Savepoint}" : "")));
        }
        _link.Send(batch.Bytes);
    }

    /// <summary>
    /// Returns false if the batch has neither ended nor begun to sleep within this real time.
    /// </summary>
    public bool Read(int ms)
    {
        while (IsReading && _link.Next(ms) is { } message)
        {
            OnMessage(message);
        }
        if (IsReading && IsClosed)
        {
            Become(Answered);
        }
        return !IsReading;
    }

    /// <summary>Called at each look at a blocked batch. A prelude that is blocked keeps its phase.</summary>
    public void OnBlocked(LockWait wait)
    {
        Invariant.Assert(IsReading);
        (Wait, IsSuspended) = (wait, _server.Real.CanSuspend);
        if (Phase == Running)
        {
            Become(Waiting);
        }
    }

    /// <summary>Lets the batch go on after a wait or a sleep.</summary>
    public void Resume()
    {
        Invariant.Assert(IsBusy);
        (Sleep, IsSuspended) = (null, false);
        if (Phase is Waiting or Sleeping)
        {
            Become(Running);
        }
    }

    /// <summary>Called when the batch has ended or sleeps.</summary>
    public void ForgetWait()
    {
        Invariant.Assert(Phase is Answered or Sleeping);
        (Wait, IsSuspended) = (null, false);
    }

    /// <summary>Ends a batch that waits or sleeps, with <see cref="DueError"/> if there is one.</summary>
    public void Interrupt()
    {
        _server.Real.Control.Query($"select pg_cancel_backend({RealPid})");
        Resume();
        if (!Read(RealLink.PatienceMs))
        {
            throw new IOException("PostgreSQL has ignored a cancellation.");
        }
        if (DueError is { } error
            && _response.FindLastIndex(static one => one.IsError) is >= 0 and var at)
        {
            _response[at] = error.Message;
        }
        DueError = null;
    }

    /// <summary>Undoes a batch that waits, as if it had not arrived yet.</summary>
    public void TakeBack()
    {
        Invariant.Assert(CanBeTakenBack);
        Interrupt();
        Become(TakenBack);
        var hasBegun = _response[^1].Status != BackendTransaction.Idle;
        _response.RemoveAll(static one => one.Type != BackendCode.Notification);
        foreach (var name in Batch!.Prepared)
        {
            _link.Send(PostgresMessage.Of(FrontendCode.Close, PostgresMessage.Text($"S{name}")));
        }
        _link.Query(_hasSavepoint ? Rollback : hasBegun ? "rollback" : "");
        Database.RestoreSequences(_sequences);
    }

    /// <summary>Passes the response of a batch that has ended to the session.</summary>
    public void Finish()
    {
        Invariant.Assert(Phase == Answered);
        var (batch, response) = (Batch!, _response);
        (Batch, Wait, DueError, _response, _changedAt) = (null, null, null, [], _server.NowMicroseconds);
        EndedCount++;
        Become(!IsClosed && response[^1].Type == BackendCode.CopyIn ? Copying : Idle);
        if (!IsClosed)
        {
            Status = Phase == Copying ? BackendTransaction.Open : response[^1].Status;
            if (_hasSavepoint)
            {
                // An error must also fail the enclosing transaction, which frees its locks.
                var hasFailed = Status == BackendTransaction.Failed;
                _link.TryQuery(hasFailed ? Rollback + Failure : $"release {Savepoint}", out _);
            }
            ReadTimeouts();
        }
        Session.OnDone(batch, response);
    }

    /// <summary>Puts the backend into the state that follows a failed statement.</summary>
    /// <param name="endsIt">True if that statement is a COMMIT.</param>
    public void FailTransaction(bool endsIt)
    {
        Invariant.Assert(Phase is Idle or Copying);
        if (Phase == Copying)
        {
            Become(Idle);
            _link.Send(PostgresMessage.Of(FrontendCode.CopyFail, PostgresMessage.Text("")));
            while (_link.Need().Type != BackendCode.Ready)
            {
            }
        }
        _link.TryQuery(endsIt ? "rollback" : Failure, out _);
        Status = _link.Status;
        EndedCount++;
        ReadTimeouts();
    }

    /// <summary>A backend sends its pending notifications before it answers a query.</summary>
    public List<PostgresMessage> FetchNotifications()
    {
        _link.Send(PostgresMessage.Of(FrontendCode.Sync, []));
        while (_link.Next(RealLink.PatienceMs) is { Type: not BackendCode.Ready } message)
        {
            _response.Add(message);
        }
        (var fetched, _response) = (_response, []);
        return fetched;
    }

    /// <summary>Returns a row of the view testbed_sessions.</summary>
    public string ToJson()
    {
        var blockers = Wait?.Blockers.Select(static one => one.Backend.Session.Pid) ?? [];
        return $$"""
            {"real_pid": {{RealPid}}, "pid": {{Session.Pid}}, "blockers": [{{CallWords.List(blockers)}}],
             "opened": {{_openedAt}}, "began": {{_beganAt}}, "changed": {{_changedAt}}}
            """;
    }

    /// <summary>Returns when the backend has ended, and has freed its locks.</summary>
    public void Dispose()
    {
        try
        {
            if (IsBusy)
            {
                _server.Real.Control.Query($"select pg_terminate_backend({RealPid})");
            }
        }
        finally
        {
            IsSuspended = false;
        }
        _link.Dispose();
        (Batch, Wait, Sleep) = (null, null, null);
        Become(Closed);
        EndedCount++;
    }

    /// <summary>The setting "options" is a command line, such as "-c lock_timeout=1s".</summary>
    private static string[] WithVirtualTimeouts(KeyValuePair<string, string> setting)
    {
        var (name, value) = setting;
        foreach (var timeout in SessionTimeouts.Names)
        {
            name = name == timeout ? SessionTimeouts.Prefix + name : name;
            foreach (var flag in name == "options" ? ["-c ", "-c", "--"] : Array.Empty<string>())
            {
                value = value
                    .Replace($"{flag}{timeout.Replace('_', '-')}=", $"{flag}{timeout}=")
                    .Replace($"{flag}{timeout}=", $"{flag}{SessionTimeouts.Prefix}{timeout}=");
            }
        }
        return [name, value];
    }

    private void Become(BackendPhase next)
    {
        var isAllowed = (Phase, next) is (Idle or TakenBack, Prelude or Running)
            or (Copying or Prelude or Waiting or Sleeping, Running)
            or (Running, Waiting)
            or (Running or Waiting, Sleeping)
            or (Prelude or Running or Waiting, Answered)
            or (Answered, TakenBack or Idle or Copying)
            or (Copying, Idle)
            or (not Closed, Closed);
        var scheduler = _server.Host.Process.Scheduler;
        scheduler.AssertTransition(isAllowed, Phase, next);
        scheduler.Assert(Batch is null == next is Idle or Copying or Closed);
        scheduler.Assert(Sleep is not null == (next == Sleeping));
        Phase = next;
    }

    private void OnMessage(PostgresMessage message)
    {
        if (Phase == Prelude && message.Type != BackendCode.Notification && !message.IsFatal)
        {
            if (message.Type == BackendCode.Ready)
            {
                Become(Running);
            }
            return;
        }
        if (message.Type == BackendCode.Notice && TryObey(message.Field(NoticeField.Message)!.Split(' ')))
        {
            return;
        }
        _response.Add(message);
        if (message.Type is BackendCode.Ready or BackendCode.CopyIn)
        {
            Become(Answered);
        }
    }

    private void ReadTimeouts()
    {
        if (_hasTimeouts && TakesSql)
        {
            Timeouts.Read(_link.Query(SessionTimeouts.ShowingSql));
        }
    }

    /// <summary>Returns false for a notice that is for the client.</summary>
    private bool TryObey(string[] words)
    {
        if (words is not [NoticeMark, "sleep", var dueAt, var number])
        {
            return _server.TrySignal(words);
        }
        var plain = CultureInfo.InvariantCulture;
        Sleep = new BackendSleep(long.Parse(dueAt, plain), long.Parse(number, plain));
        Become(Sleeping);
        return true;
    }
}

/// <summary>One call of pg_sleep.</summary>
/// <param name="DueAtMicroseconds">Its end.</param>
/// <param name="Number">The value of the sequence testbed_wakeup that ends it.</param>
internal sealed record BackendSleep(long DueAtMicroseconds, long Number)
{
    public bool HasTimer { get; set; }
}
