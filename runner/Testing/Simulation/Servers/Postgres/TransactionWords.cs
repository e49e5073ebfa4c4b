using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Follows the transactions of one connection, and describes what each batch does to data.</summary>
internal sealed class TransactionWords
{
    private const int NamesMax = 3;
    private const int ValueLengthMax = 36;

    private readonly List<SqlWrite> _writes = [];    // of the open transaction
    private readonly List<string> _keys = [];        // of those writes
    private IReadOnlyList<SqlStatement> _copy = [];  // the batch whose rows follow
    private bool _isInTransaction;

    /// <summary>Returns null for a batch that only concerns the session or the schema.</summary>
    /// <param name="statements">The statements of the batch.</param>
    /// <param name="values">The values of their parameters.</param>
    public DataAccess? Of(IReadOnlyList<SqlStatement> statements, IReadOnlyList<string> values)
    {
        if (statements is [.., { Verb: "copy", Tables.Writes: [_, ..] }])
        {
            _copy = statements;
            return null;
        }
        return Describe(statements, values);
    }

    /// <summary>A COPY takes effect after its last row.</summary>
    public DataAccess? OfCopyEnd() => Describe(_copy, []);

    private static string Some(IEnumerable<string> names) => CallWords.Some(names.Distinct(), NamesMax);

    private DataAccess? Describe(IReadOnlyList<SqlStatement> statements, IReadOnlyList<string> values)
    {
        foreach (var statement in statements)
        {
            _writes.AddRange(statement.Tables.Writes);
            if (statement.Verb == "rollback")
            {
                _writes.Clear();
            }
            _isInTransaction = statement.Verb is "commit" or "rollback"
                ? statement.Mentions("chain") && !statement.Mentions("no")
                : _isInTransaction || statement.Verb == "begin";
        }
        var reads = statements.SelectMany(static one => one.Tables.Reads).Distinct().ToList();
        var writes = statements.SelectMany(static one => one.Tables.Writes).ToList();
        IReadOnlyList<string> keys =
            values.Count > 0 ? values : [.. statements.SelectMany(static one => one.Tables.Keys)];
        _keys.AddRange(writes.Count > 0 ? keys : []);
        var access = !_isInTransaction && _writes.Count > 0 ? Commit(isAlone: writes.Count == _writes.Count)
            : writes.Count > 0 ? Write(writes) with { Keys = keys }
            : reads.Count > 0 ? Read(reads) with { Keys = keys }
            : null;
        if (!_isInTransaction)
        {
            _writes.Clear();
            _keys.Clear();
        }
        return access is null ? null : access with
        {
            Reads = reads,
            Values = Some(keys.Take(2 * NamesMax).Select(static one => CallWords.Short(one, ValueLengthMax))),
        };
    }

    private DataAccess Commit(bool isAlone)
    {
        var commit = Write(_writes) with { IsCommit = true, Keys = [.. _keys] };
        return isAlone ? commit : commit with
        {
            Words = $"committed its {Some(_writes.Select(static one => one.AsNoun))}",
            HasEarlierInserts = _writes.Exists(static one => one.Verb == "insert into"),
        };
    }

    private static DataAccess Write(List<SqlWrite> writes) =>
        new(Some(writes.Select(static one => $"{one}")), Some(writes.Select(static one => one.AsPast)))
        {
            Writes = [.. writes.Select(static one => one.Table).Distinct()],
        };

    private static DataAccess Read(List<string> tables) => tables[0].Contains("advisory")
        ? new($"call {tables[0]}", $"called {tables[0]}")
        : new($"select from {Some(tables)}", $"read {Some(tables)}");
}
