using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The real server of one simulated one. Creates its databases, and removes them after the run. On a private
/// server they have the programs' names. On a shared server they have names that only Testbed uses.
/// </summary>
/// <param name="lease">The server, which this object gives back.</param>
/// <param name="index">Counts the run's PostgreSQL servers from 0.</param>
internal sealed class RealPostgres(ServerLease lease, int index) : IDisposable
{
    private const string ControlDatabase = "testbed_control";
    private const string RunPattern = "^testbed_run_[0-9a-f]{16}$";
    private const string TemplatePattern = "^testbed_template_[0-9a-f]{16}$";
    private const int TemplatesMax = 16;
    private const int VersionMin = 14;
    private const int VersionWithStrategy = 15;
    private const int TurnPollMs = 60_000;

    private static readonly string Catalog = ReadCatalog();

    private readonly HashSet<string> _users = [];
    private PostgresLink? _control;
    private int _version;

    public bool IsShared => !lease.Address.IsPrivate;

    /// <summary>Whether <see cref="BackendSignals"/> reach the server's processes.</summary>
    public bool CanSuspend => !IsShared && BackendSignals.AreSupported;

    /// <summary>A session outside the run's databases.</summary>
    public PostgresLink Control => _control!;

    /// <summary>Connects, and on a shared server waits for the turn of this run.</summary>
    public void Open()
    {
        _control = IsShared ? OpenShared() : OpenPrivate();
        var facts =
            Control.Query("select current_setting('server_version_num'), current_setting('is_superuser')");
        _version = int.Parse(facts[0][0]!, CultureInfo.InvariantCulture) / 10_000;
        if (_version < VersionMin || facts[0][1] != "on")
        {
            throw new IOException(
                $"It must have version {VersionMin} or later, and the user must be a superuser.");
        }
        if (IsShared && index == 0)
        {
            TakeTurn();
            Drop(NamesLike(RunPattern));    // those of a test that was killed
        }
    }

    public string RealName(string database) =>
        IsShared ? $"testbed_run_{StableHash.Of($"{index} {database}"):x16}" : database;

    /// <summary>Opens a session that depends on neither real time nor the server's own settings.</summary>
    /// <param name="database">The real name.</param>
    /// <param name="user">The program's user; null for the bridge's own.</param>
    /// <param name="settings">Further names and values in turns.</param>
    public PostgresLink Connect(string database, string? user, params IEnumerable<string> settings)
    {
        user = IsShared || user is null ? lease.Address.User : user;
        if (user != lease.Address.User && _users.Add(user))
        {
            // The schema may have created this role with fewer rights.
            Control.TryQuery($"create role {SqlRewriter.Name(user)} superuser login", out _);
        }

        // Without statistics, autovacuum leaves the tables alone. Only a superuser may set these.
        string[] own = IsShared
            ?
            [
                "timezone", "UTC", "track_counts", "off", "deadlock_timeout", "24d", "jit", "off",
                "max_parallel_workers_per_gather", "0", "statement_timeout", "0", "lock_timeout", "0",
                "idle_in_transaction_session_timeout", "0", "idle_session_timeout", "0",
            ]
            : [];
        return new PostgresLink(
            lease.Address with { Database = database, User = user },
            [.. own, "synchronize_seqscans", "off", .. settings]);
    }

    /// <summary>Returns the oid of a database, or null if it does not exist.</summary>
    public string? IdOf(string database) => Control
        .Query($"select oid from pg_database where datname = {SqlRewriter.Literal(database)}")
        .FirstOrDefault()?[0];

    /// <summary>
    /// Returns the name of a template with the catalog and this schema. Later runs reuse it.
    /// </summary>
    public string TemplateOf(SchemaScript schema, long nowMicroseconds)
    {
        var template = $"testbed_template_{StableHash.Of($"{Catalog}{nowMicroseconds} {schema.Text}"):x16}";
        if (IdOf(template) is not null)
        {
            return template;
        }
        if (index == 0 && NamesLike(TemplatePattern) is { Count: >= TemplatesMax } old)
        {
            Drop(old);
        }

        // The template gets its name last, so that no run finds half of it.
        var draft = $"testbed_run_{StableHash.Of(template):x16}";
        Control.Query($"create database {draft} template template0");
        using (var author = Connect(draft, null, "testbed.now", $"{nowMicroseconds}"))
        {
            author.Query(Catalog);
            schema.Run(author);
            author.Query("vacuum freeze");
        }
        Control.Query($"alter database {draft} rename to {template}");
        return template;
    }

    public void Create(string database, string template) => Control.Query(
        $"create database {SqlRewriter.Name(database)} template {template}"
        + (_version >= VersionWithStrategy && !IsShared ? " strategy file_copy" : ""));

    /// <summary>Gives the catalog to a database that a program has created, unless it is a copy.</summary>
    public static bool TryAdapt(PostgresLink database)
    {
        if (database.Query("select to_regclass('pg_catalog.testbed_clock')") is not [[null]])
        {
            return false;
        }
        database.Query(Catalog);
        return true;
    }

    public void Dispose()
    {
        try
        {
            if (_control is not null && IsShared && index == 0)
            {
                Drop(NamesLike(RunPattern));
            }
            else if (_control is not null && !IsShared)
            {
                CleanPrivate();
            }
        }
        catch (IOException)
        {
            // The next run gets a new private server, or cleans the shared one.
            lease.Discard();
        }
        _control?.Dispose();
        lease.Dispose();
    }

    private static string ReadCatalog()
    {
        using var reader =
            new StreamReader(typeof(RealPostgres).Assembly.GetManifestResourceStream("Catalog.sql")!);
        return reader.ReadToEnd();
    }

    /// <summary>All runs must use the same database, because an advisory lock belongs to one.</summary>
    private PostgresLink OpenShared()
    {
        try
        {
            return Connect("postgres", null);
        }
        catch (PostgresRefusalException)
        {
            return Connect(lease.Address.Database, null);
        }
    }

    /// <summary>A program may use the database "postgres", so each run needs a new one.</summary>
    private PostgresLink OpenPrivate()
    {
        try
        {
            return Connect(ControlDatabase, null);
        }
        catch (PostgresRefusalException)
        {
            using var first = Connect("template1", null);
            first.Query($"alter database postgres rename to {ControlDatabase}");
            return Connect(ControlDatabase, null);
        }
    }

    /// <summary>A snapshot shows the transactions of all databases, so runs must not overlap.</summary>
    private void TakeTurn()
    {
        Control.Query($"set lock_timeout = {TurnPollMs}");
        PostgresMessage? error;
        do
        {
            Control.TryQuery("select pg_advisory_lock(hashtext('testbed'))", out error);
        }
        while (error is not null);
    }

    private List<string> NamesLike(string pattern) => Control
        .Query($"select datname from pg_database where datname ~ '{pattern}'")
        .ConvertAll(static row => row[0]!);

    private void Drop(IEnumerable<string> databases)
    {
        foreach (var name in databases)
        {
            Control.Query($"drop database {SqlRewriter.Name(name)} (force)");
        }
    }

    private void CleanPrivate()
    {
        Drop(NamesLike(".").Except(NamesLike($"{TemplatePattern}|^template[01]$|^{ControlDatabase}$")));
        var roles = Control.Query("select quote_ident(rolname) from pg_roles where oid >= 16384");
        Control.Query(string.Concat(roles.Select(static row => $"drop role {row[0]};"))
            + "alter role all reset all; alter role current_user reset all");
    }
}
