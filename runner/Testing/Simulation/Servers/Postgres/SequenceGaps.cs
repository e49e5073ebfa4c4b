using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Moves the sequences of a database as a crash or a failover does. PostgreSQL logs 32 values beyond those
/// that a session fetches, and recovery counts them as used.
/// </summary>
/// <remarks>The server's own log_cnt would not repeat, because checkpoints in real time change it.</remarks>
internal sealed class SequenceGaps
{
    private const int LoggedAhead = 32;

    private const string UsedSql = """
        select oid::regclass, oid, last, seqstart, seqincrement, seqcache, seqmin, seqmax
        from pg_class join pg_sequence on seqrelid = oid, lateral (
          select case when relpersistence = 'p' and has_sequence_privilege(seqrelid, 'update')
            then pg_sequence_last_value(seqrelid) end as last) as used
        where relnamespace <> 'pg_catalog'::regnamespace and last is not null
        order by oid::regclass::text collate "C"
        """;

    private readonly Dictionary<Int128, Int128> _recovered = [];    // the value after the last crash, by oid

    /// <summary>Call when all sessions have ended. Returns words such as "4 to 33 of t_id_seq".</summary>
    public List<string> Skip(PostgresLink link)
    {
        List<string> gaps = [];
        foreach (var row in link.Query(UsedSql))
        {
            var numbers = row[1..].Select(static one => Int128.Parse(one!, CultureInfo.InvariantCulture));
            if (numbers.ToArray() is not [var id, var last, var start, var step, var cache, var min, var max])
            {
                throw new InvalidOperationException("A sequence has other columns than expected.");
            }
            var usedCount = Int128.Abs((last - _recovered.GetValueOrDefault(id, start - step)) / step);
            var leftCount = ((step > 0 ? max : min) - last) / step;
            var end = _recovered[id] = last + (step * Int128.Min(UnusedCount(usedCount, cache), leftCount));
            if (end != last)
            {
                link.Query(FormattableString.Invariant($"select setval({id}, {end})"));
                gaps.Add(FormattableString.Invariant($"{last + step} to {end} of {row[0]}"));
            }
        }
        return gaps;
    }

    /// <summary>A fetch takes a whole cache, and logs again if fewer logged values are left.</summary>
    private static Int128 UnusedCount(Int128 usedCount, Int128 cache) =>
        usedCount == 0 ? 0 : LoggedAhead - ((usedCount - 1) / cache % (1 + (LoggedAhead / cache)) * cache);
}
