using System.Text.RegularExpressions;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Follows the isolation level that a client asks for in its statements. PostgreSQL does not report the
/// default of a server or a role, so that counts as READ COMMITTED.
/// </summary>
internal sealed class PostgresIsolation
{
    private static readonly Regex ForSession = Patterns.Of(
        @"^set session characteristics\b.*\bisolation\b|^(re)?set (session )?default_transaction_isolation\b"
            + "|^(reset|discard) all");

    private static readonly Regex ForTransaction =
        Patterns.Of(@"^(begin|start transaction|set (local )?transaction).*isolation\b");

    private static readonly Regex End =
        Patterns.Of(@"^(commit|end|abort|rollback)\b(?!.*\b(to|and chain)\b)");

    private static readonly Regex Level = Patterns.Of(@"\b((?<all>serializable)|repeatable read)\b");

    private SqlIsolation _session;
    private SqlIsolation? _transaction;

    /// <summary>Takes the client's next statement, and returns the level at which it runs.</summary>
    public SqlIsolation Of(SentSql statement)
    {
        var (text, level) = (statement.Text, _transaction ?? _session);
        if (ForSession.IsMatch(text))
        {
            _session = LevelIn(text);
        }
        else if (ForTransaction.IsMatch(text))
        {
            _transaction = LevelIn(text);
        }
        else if (End.IsMatch(text))
        {
            _transaction = null;
        }
        return level;
    }

    private static SqlIsolation LevelIn(string text) => Level.Match(text) switch
    {
        { Success: false } => SqlIsolation.ReadCommitted,
        var named => named.Groups["all"].Success ? SqlIsolation.Serializable : SqlIsolation.RepeatableRead,
    };
}

internal enum SqlIsolation
{
    ReadCommitted,
    RepeatableRead,
    Serializable,
}
