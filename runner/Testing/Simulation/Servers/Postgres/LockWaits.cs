using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Lets the backends of a server run one at a time, and decides their waits in virtual time. Two backends
/// that wake up together would race in real time, so each waiting one is suspended until its turn. Where that
/// is not possible, only one may really wait. Any further batch that blocks is then taken back, and is sent
/// again when its lock may be free.
/// </summary>
internal sealed class LockWaits(PostgresServer server)
{
    private const int FirstPollMs = 3;

    private readonly List<PostgresBackend> _open = [];    // those with a batch, the oldest batch first
    private readonly Dictionary<int, int> _pids = [];     // by real process id
    private bool _isSettling;

    /// <summary>True while all sessions are ending, so that no batch may go on.</summary>
    public bool IsStopped { get; set; }

    private IEnumerable<PostgresBackend> Sent =>
        _open.Where(static one => one.Phase != BackendPhase.TakenBack);

    private IEnumerable<PostgresBackend> Waiting => Sent.Where(static one => one.IsReading);

    public IEnumerable<PostgresBackend> NewestFirst() => Enumerable.Reverse(_open);

    /// <summary>Returns the virtual process id of a backend that has had a batch.</summary>
    public int? PidOf(int realPid) => _pids.TryGetValue(realPid, out var pid) ? pid : null;

    public void Run(PostgresBackend backend, PostgresBatch batch)
    {
        _pids[backend.RealPid] = backend.Session.Pid;
        backend.Begin(batch);
        if (batch.Statements.Any(static one => one.ServerWidePart is not null))
        {
            // DROP DATABASE waits for an answer of each backend.
            _open.ForEach(static one => one.IsSuspended = false);
        }
        Send(backend);
        _open.Add(backend);
        Settle(backend);
        Later(
            backend, SessionTimeouts.Statement, () => backend.Batch == batch, PostgresError.StatementTimeout);
    }

    /// <summary>Ends a batch that waits or sleeps with this error.</summary>
    public void Fail(PostgresBackend backend, PostgresError error)
    {
        if (backend.Wait is not null && error != PostgresError.Deadlock)
        {
            server.Host.Aimed.Races.OnWaitTimedOut(backend.Batch!.Call);
        }
        backend.DueError = error;
        SetClocks();
        Settle();
    }

    public void End(PostgresBackend backend)
    {
        _open.Remove(backend);
        SetClocks();
        backend.Dispose();
        Settle();
    }

    /// <summary>Call before anything that can wake a backend.</summary>
    public void SetClocks()
    {
        foreach (var backend in Sent)
        {
            backend.Database.SetClock(server.ClockMicroseconds);
        }
    }

    /// <summary>Returns when no backend can go on by itself.</summary>
    /// <param name="active">The backend that has just got a batch or has been woken, if any.</param>
    public void Settle(PostgresBackend? active = null)
    {
        if (_isSettling || IsStopped)
        {
            return;
        }
        _isSettling = true;
        var hasCommitted = false;
        while (true)
        {
            AwaitAll(active);
            var done = active is { IsBusy: false } && Sent.Contains(active)
                ? active
                : Sent.FirstOrDefault(static one => !one.IsBusy);
            if (done is not null)
            {
                _open.Remove(done);
                done.Finish();
                hasCommitted = true;
            }
            else if (Sent.FirstOrDefault(static one => one.DueError is not null) is { } failing)
            {
                failing.Interrupt();
            }
            else if (active is { CanBeTakenBack: true } && Waiting.Contains(active) && Waiting.Skip(1).Any())
            {
                active.TakeBack();
            }
            else if ((active = _open.Find(MayGoOn)) is not null)
            {
                Send(active);
            }
            else
            {
                break;
            }
        }
        _isSettling = false;
        server.ReadWal();
        _open.ForEach(StartTimers);
        if (hasCommitted)
        {
            server.Notify();
        }
    }

    private bool MayGoOn(PostgresBackend backend) => backend.Phase == BackendPhase.TakenBack
        && (backend.DueError is not null || backend.Wait!.MayBeOver || !Waiting.Any());

    private void Send(PostgresBackend backend)
    {
        SetClocks();
        if (backend.Phase == BackendPhase.TakenBack)
        {
            backend.Database.SetClock(server.ClockMicroseconds);
        }
        backend.Send(mustBeUndoable: !server.Real.CanSuspend && Waiting.Any() && backend.DueError is null);
    }

    /// <summary>
    /// One backend may free another, so several count as settled only after two equal looks.
    /// </summary>
    private void AwaitAll(PostgresBackend? active)
    {
        var backends = Sent.OrderBy(one => one != active).ToList();
        List<string> before = [], now = backends.ConvertAll(Await);
        while (Waiting.Any() && backends.Count > 1 && !now.SequenceEqual(before))
        {
            (before, now) = (now, backends.ConvertAll(Await));
        }
    }

    /// <summary>
    /// Returns when the batch has ended, sleeps or is blocked. Real time decides only the polling.
    /// </summary>
    private string Await(PostgresBackend backend)
    {
        var limit = Environment.TickCount64 + RealLink.PatienceMs;
        for (var ms = backend.Wait is null ? FirstPollMs : 0; !backend.Read(ms); ms += 1 + (ms / 2))
        {
            if (BlockersOf(backend) is [_, ..] blockers)
            {
                // PostgreSQL times each wait by itself, and a row has a new wait for each of its writers.
                var isSame =
                    backend.Wait?.Blockers.Any(old => blockers.Exists(one => one.Backend == old.Backend));
                var wait = isSame == true ? backend.Wait! : new LockWait(blockers);
                wait.Blockers = blockers;
                backend.OnBlocked(wait);
                return CallWords.List(blockers.Select(static one => one.Backend.RealPid));
            }
            backend.Resume();
            if (Environment.TickCount64 > limit)
            {
                throw new IOException($"A statement has not ended after {RealLink.PatienceMs / 1_000} s.");
            }
        }
        backend.ForgetWait();
        return "";
    }

    private List<LockBlocker> BlockersOf(PostgresBackend backend)
    {
        var pid = backend.RealPid;
        var control = server.Real.Control;
        var blockers =
            Pids($"select unnest(pg_blocking_pids({pid}) || pg_safe_snapshot_blocking_pids({pid}))");
        var queued = blockers.Count == 0 || !Waiting.Any(one => blockers.Contains(one.RealPid)) ? [] : Pids(
            $"""
            with locks as (
              select pid, granted, (locktype, database, relation, page, tuple, virtualxid, transactionid,
                classid, objid, objsubid)::text as name
              from pg_locks)
            select pid from locks where name in (select name from locks where pid = {pid} and not granted)
            group by pid having not bool_or(granted)
            """);
        return
        [
            .. server.LoggedIn.Select(static one => one.Backend!)
                .Where(one => blockers.Contains(one.RealPid))
                .Select(one => new LockBlocker(one, one.EndedCount, !queued.Contains(one.RealPid))),
        ];

        List<int> Pids(string sql) =>
            control.Query(sql).ConvertAll(static row => int.Parse(row[0]!, CultureInfo.InvariantCulture));
    }

    private void StartTimers(PostgresBackend backend)
    {
        backend.CanBeTakenBack = false;
        if (backend.Sleep is { HasTimer: false } sleep)
        {
            sleep.HasTimer = true;
            server.After(Math.Max(sleep.DueAtMicroseconds - server.NowMicroseconds, 0) / 1e3, () =>
            {
                if (ReferenceEquals(backend.Sleep, sleep))
                {
                    SetClocks();
                    backend.Resume();
                    backend.Database.Wake(sleep.Number);
                    Settle(backend);
                }
            });
        }
        if (backend.Wait is { HasTimers: false } wait)
        {
            wait.HasTimers = true;
            Later(backend, SessionTimeouts.Lock, () => backend.Wait == wait, PostgresError.LockTimeout);
            Later(
                backend, SessionTimeouts.Deadlock, () => IsDeadlocked(backend, wait), PostgresError.Deadlock);
            foreach (var blocker in wait.Blockers)
            {
                server.Host.Aimed.Races.OnBlocked(backend.Batch!.Call, blocker.Backend.Session.Client);
            }
        }
    }

    /// <summary>
    /// As in PostgreSQL, each wait is checked once, and the session that finds the cycle fails.
    /// </summary>
    private bool IsDeadlocked(PostgresBackend backend, LockWait wait)
    {
        if (backend.Wait != wait || !wait.LeadsTo(backend, throughQueues: true))
        {
            return false;
        }
        if (!wait.LeadsTo(backend, throughQueues: false))
        {
            server.FailRun($"{backend.Session.Client.Name} is in a deadlock that PostgreSQL would end by "
                + "reordering the queue of a lock, which the simulator cannot control. Take the locks in "
                + "one order.");
        }
        return true;
    }

    private void Later(PostgresBackend backend, string timeout, Func<bool> applies, PostgresError error)
    {
        if (backend.Batch is not null && backend.Timeouts[timeout] is > 0 and var ms)
        {
            server.After(ms, () =>
            {
                if (applies())
                {
                    Fail(backend, error);
                }
            });
        }
    }
}
