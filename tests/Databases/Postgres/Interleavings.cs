using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using static Testbed.Tests.Databases.Sessions;

namespace Testbed.Tests.Databases;

/// <summary>
/// Draws the steps of several sessions, and writes down each result and each wait. A step begins when all
/// earlier ones have ended or wait for a lock.
/// </summary>
internal sealed class Interleavings(Sessions sessions, string level, int sessionCount, Random random)
{
    public const char Separator = '\n';

    private const int StepCount = 32;
    private const int DeadlockTimeoutMs = 5;

    private readonly Task<string>?[] _pending = new Task<string>?[sessionCount];
    private readonly bool[] _isInTransaction = new bool[sessionCount];
    private readonly int[] _pids = [.. sessions.All.Select(static one => one.ProcessID)];
    private readonly List<string> _lines = [];

    /// <summary>Returns one line for each seed. See <see cref="Worlds"/>.</summary>
    public static async Task<string> Play(string connection, string level, int sessionCount, int[] seeds)
    {
        await using var sessions =
            await Open($"{connection};Options=-c deadlock_timeout={DeadlockTimeoutMs}");
        List<string> scripts = [];
        foreach (var seed in seeds)
        {
            await Run(sessions.Observer, Tables);
            scripts.Add(await new Interleavings(sessions, level, sessionCount, new Random(seed)).Play());
        }
        return string.Join(Separator, scripts);
    }

    private async Task<string> Play()
    {
        for (var step = 0; step < StepCount; step++)
        {
            var free = Enumerable.Range(0, sessionCount).Where(one => _pending[one] is null).ToList();
            var session = free[random.Next(free.Count)];
            await Step(session, Draw(session));
        }
        while (Enumerable.Range(0, sessionCount).Cast<int?>()
            .FirstOrDefault(one => _isInTransaction[one!.Value] && _pending[one.Value] is null) is { } open)
        {
            _isInTransaction[open] = false;
            await Step(open, "commit");
        }
        var rows = await Run(sessions.Observer, "select * from t order by id; select * from log order by id");
        return $"{string.Join(" | ", _lines)} | {rows}";
    }

    private string Draw(int session)
    {
        var (id, choice) = (1 + Math.Min(random.Next(4), random.Next(4)), random.Next(22));
        if (!_isInTransaction[session] && random.Next(4) > 0)
        {
            _isInTransaction[session] = true;
            return $"begin isolation level {level}";
        }
        _isInTransaction[session] &= choice > 2;
        return choice switch
        {
            0 or 1 => "commit",
            2 => "rollback",
            3 => "select sum(n) from t",
            4 => $"select n from t where id = {id} for update",
            5 => $"select n from t where id = {id} for share",
            6 => "select id from t order by id limit 2 for update skip locked",
            7 => $"insert into t values ({id}, {session + 10})",
            8 => $"insert into t values ({id}, 0) on conflict (id) do update set n = t.n + 100",
            9 => $"delete from t where id = {id}",
            10 => $"update t set n = (select sum(n) from t) + 1 where id = {id}",
            11 => $"select pg_advisory_xact_lock({id % 2})::text",
            12 => $"insert into log (who) values ({session})",
            13 or 14 => $"insert into log (who) values ({session}); update t set n = n + 7 where id = {id}",
            _ => $"update t set n = 2 * n + {session + 1} where id = {id} returning n",
        };
    }

    private async Task Step(int session, string sql)
    {
        _lines.Add($"{session}: {sql}");
        _pending[session] = Run(sessions.All[session], sql);
        var waits = await Look();
        for (string? before = ""; waits != before; waits = await Look())
        {
            // Each new wait must have looked for a deadlock before the next step.
            before = waits ?? "";
            await Task.Delay(waits is null ? 1 : 4 * DeadlockTimeoutMs);
        }
        for (var one = 0; one < sessionCount; one++)
        {
            if (_pending[one] is { IsCompleted: true } done)
            {
                _lines.Add($"{one} got {await done}");
                _pending[one] = null;
            }
        }
        if (_pending[session] is not null)
        {
            _lines.Add($"{_pending.Count(static one => one is not null)} wait");
        }
    }

    /// <summary>Describes the waits. Returns null while a session works, or a deadlock lasts.</summary>
    private async Task<string?> Look()
    {
        Dictionary<int, int[]> blockers = [];
        foreach (var one in Enumerable.Range(0, sessionCount)
            .Where(one => _pending[one]?.IsCompleted == false))
        {
            blockers[_pids[one]] = await sessions.BlockersOf(_pids[one]);
        }
        var hasCycle = blockers.Keys.Any(pid => Enumerable.Range(0, sessionCount).Aggregate(
            blockers[pid].AsEnumerable(),
            (reached, _) => reached.SelectMany(one => blockers.GetValueOrDefault(one, []))).Any());
        return hasCycle || blockers.Values.Any(static one => one is [])
            ? null
            : string.Join(';', blockers.Select(static one => $"{one.Key}:{string.Join(',', one.Value)}"));
    }
}
