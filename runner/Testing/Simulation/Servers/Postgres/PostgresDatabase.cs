using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>One real database of a run, and the bridge's own session in it.</summary>
/// <param name="real">Its server.</param>
/// <param name="realName">Its name there.</param>
internal sealed class PostgresDatabase(RealPostgres real, string realName) : IDisposable
{
    // Virtual time stands still, so a lock of a program is never freed while this session waits.
    private const string LockTimeout = "200ms";

    private readonly SequenceGaps _gaps = new();
    private PostgresLink? _link;
    private long _clockMicroseconds;

    public string RealName => realName;

    /// <summary>The oid, which tells this database from a later one with the same name.</summary>
    public string? Id { get; init; }

    public PostgresLink Link => _link ??= real.Connect(realName, null, "lock_timeout", LockTimeout);

    /// <summary>Gives the time to the backends that wait.</summary>
    public void SetClock(long nowMicroseconds)
    {
        if (_clockMicroseconds != nowMicroseconds)
        {
            _clockMicroseconds = nowMicroseconds;
            Link.Query($"select setval('pg_catalog.testbed_clock', {nowMicroseconds})");
        }
    }

    /// <summary>Ends the pg_sleep that has announced this number.</summary>
    public void Wake(long number) => Link.Query($"select setval('pg_catalog.testbed_wakeup', {number})");

    /// <inheritdoc cref="SequenceGaps.Skip"/>
    public List<string> SkipSequenceValues() => _gaps.Skip(Link);

    /// <summary>Returns nothing while a sequence is locked.</summary>
    public List<string> SaveSequences() =>
        Link.TryQuery("select pg_catalog.testbed_sequences()", out var error) is var rows && error is null
            ? rows.ConvertAll(static row => row[0]!)
            : [];

    /// <summary>No other backend may have run since <see cref="SaveSequences"/>.</summary>
    public void RestoreSequences(List<string> saved)
    {
        if (saved.Count > 0 && string.Concat(saved.Except(SaveSequences())) is [_, ..] sql)
        {
            Link.TryQuery(sql, out _);
        }
    }

    /// <summary>Closes the bridge's session. The next use opens another.</summary>
    public void Dispose()
    {
        _link?.Dispose();
        _link = null;
    }
}
