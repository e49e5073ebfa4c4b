using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The messages up to a Query, a Sync or the end of a COPY. One ReadyForQuery answers them.
/// </summary>
internal sealed class PostgresBatch : BridgedRequest
{
    /// <summary>The messages, with their SQL rewritten.</summary>
    public required byte[] Bytes { get; init; }

    /// <summary>The statements that the batch executes, in order.</summary>
    public required IReadOnlyList<SqlStatement> Statements { get; init; }

    /// <summary>The names of the statements that it prepares.</summary>
    public required IReadOnlyList<string> Prepared { get; init; }

    public override bool IsWork => Statements.Any(static one => !one.IsControl);

    /// <summary>Whether a rollback undoes all that the batch has done when it begins to wait.</summary>
    /// <param name="isInTransaction">If true, only a savepoint around the batch is rolled back.</param>
    public bool CanBeUndone(bool isInTransaction)
    {
        var locks = Statements.Sum(static one => one.SessionLockCount);
        var onlyLocks = Statements is [{ Tables.Writes: [], Body: null } only] && !only.Mentions("from");
        return Statements.All(static one => one.CanBeUndone)
            && (locks == 0 || (locks == 1 && onlyLocks))
            && (isInTransaction
                ? !Statements.Any(static one => one.IsControl)
                : !Statements.SkipLast(1).Any(static one => one.Verb is "commit" or "rollback"));
    }
}

/// <summary>A message before the login, or the Terminate message.</summary>
/// <param name="code">The version of the protocol, or one of the constants.</param>
/// <param name="body">The bytes after the code.</param>
internal sealed class PostgresHandshake(int code, PostgresMessage body) : BridgedRequest
{
    public const int Terminate = 0;
    public const int Cancel = 80_877_102;
    public const int Tls = 80_877_103;
    public const int Kerberos = 80_877_104;

    public int Code => code;

    public PostgresMessage Body => body;

    /// <summary>The settings of a login, with the user and the database.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();
}
