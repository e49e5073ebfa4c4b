using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The SQL of one message: its statements, and the text that the real server gets.</summary>
internal sealed class SqlText
{
    private const int KnownMax = 10_000;

    private static readonly ConcurrentDictionary<string, SqlText> Known = new();

    private SqlText(string sql)
    {
        Statements =
            [.. SqlTokenizer.Statements(SqlTokenizer.Split(sql)).Select(static one => new SqlStatement(one))];
        Rewritten = SqlRewriter.Rewrite(sql, Statements);
    }

    public IReadOnlyList<SqlStatement> Statements { get; }

    public string Rewritten { get; }

    /// <summary>All runs send much the same texts, so the results are kept.</summary>
    public static SqlText Of(string sql)
    {
        if (Known.TryGetValue(sql, out var known))
        {
            return known;
        }
        if (Known.Count >= KnownMax)
        {
            Known.Clear();
        }
        return Known[sql] = new SqlText(sql);
    }
}
