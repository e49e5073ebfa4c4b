using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A database that is new in each run, on a real PostgreSQL. The test's SQL takes no virtual time, meets no
/// faults, and sees the committed rows.
/// </summary>
public sealed class SimulatedPostgres
{
    internal SimulatedPostgres(PostgresServer server, string name) => (Server, Name) = (server, name);

    internal PostgresServer Server { get; }

    /// <summary>The name that the test has given, or <see cref="PostgresDatabases.Any"/>.</summary>
    internal string Name { get; }

    /// <summary>
    /// Returns the rows of a query. Numbers, booleans, bytes, UUIDs, dates and timestamps have their types of
    /// .NET. All other values are text.
    /// </summary>
    /// <exception cref="InvalidOperationException">PostgreSQL has refused the query.</exception>
    public IReadOnlyList<object?[]> Query(string sql) => Run(sql, isWrite: false);

    /// <summary>
    /// Returns the values of one column, or the rows as tuples or records with their columns.
    /// </summary>
    /// <inheritdoc cref="Query(string)" path="/exception"/>
    public IReadOnlyList<T> Query<T>(string sql) => [.. Query(sql).Select(QueryRows.ToObject<T>)];

    /// <summary>Runs statements in one transaction, for example to insert the first rows.</summary>
    /// <exception cref="InvalidOperationException">PostgreSQL has refused a statement.</exception>
    public void Execute(string sql) => Run(sql, isWrite: true);

    internal static void Check(PostgresServer server, IReadOnlyList<SqlStatement> statements)
    {
        if (PostgresFramer.RefusalOf(statements, server.Real.IsShared) is { } words)
        {
            throw new InvalidOperationException($"The test {words}");
        }
        server.HasPolicies |= statements.Any(static one => one.EnablesPolicies);
        server.HasSessionReaders |=
            statements.Any(static one => one is { Verb: "create", SeesSessions: true });
    }

    private List<object?[]> Run(PostgresLink link, string prelude, string sql)
    {
        link.Query(prelude);
        var rows = link.TryQuery(Server.Real.Prepare(SqlText.Of(sql)), out var error);
        var (types, isOpen) = (link.Types, link.Status != BackendTransaction.Idle);
        link.Query(isOpen ? "rollback; reset all" : "reset all");
        Server.ReadWal();
        if (error is not null || isOpen)
        {
            var reason = error is null ? "It leaves a transaction open."
                : error.SqlState == PostgresError.LockTimeout.Code
                    ? "A program holds a lock that it needs. Let time pass first."
                : Server.Real.Explain(error);
            throw new InvalidOperationException(
                $"The test's SQL \"{CallWords.Short(sql)}\" has failed. {reason}");
        }
        return rows.TrueForAll(row => row.Length == types.Count)
            ? rows.ConvertAll(row => row.Zip(types, PostgresTypes.Parse).ToArray())
            : throw new InvalidOperationException(
                "The test's SQL has several results. Give each its own Query.");
    }

    private List<object?[]> Run(string sql, bool isWrite)
    {
        ArgumentNullException.ThrowIfNull(sql);
        Check(Server, SqlText.Of(sql).Statements);
        var seed = Server.Random("postgres test").Below(int.MaxValue).ToString(CultureInfo.InvariantCulture);
        var prelude = $"set testbed.now = '{Server.ClockMicroseconds}'; set seed = 0.{seed};"
            + "set datestyle = iso; set bytea_output = hex;" + Server.SessionsSql();
        List<string[]> signals = [];
        var rows = Fiber.AwaitServer(() => Server.Databases.Use(
            Name,
            link =>
            {
                link.Unasked = notice => signals.Add((notice.Field(NoticeField.Message) ?? "").Split(' '));
                return Run(link, prelude, sql);
            },
            isWrite));
        signals.ForEach(words => Server.TrySignal(words));
        Server.After(0, Server.Notify);
        return rows;
    }
}
