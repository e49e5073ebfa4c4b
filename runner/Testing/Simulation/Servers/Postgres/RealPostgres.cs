using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The real server of one simulated one. Creates its databases, and removes them after the run. On a private
/// server they have the programs' names. On a shared server they have names that only Testbed uses.
/// </summary>
/// <param name="lease">The server, which this object gives back.</param>
/// <param name="index">Counts the run's PostgreSQL servers from 0.</param>
internal sealed class RealPostgres(ServerLease lease, int index) : IDisposable
{
    public const string SharedAdvice =
        $"Leave it out, or unset {PostgresLauncher.Variable} to get a private server.";

    private const string NoPrivilege = "42501";
    private const string ControlDatabase = "testbed_control";
    private const string RunPattern = "^testbed_run_[0-9a-f]{16}$";
    private const string TemplatePattern = "^testbed_template_[0-9a-f]{16}$";
    private const int TemplatesMax = 16;
    private const int VersionMin = 14;
    private const int VersionWithStrategy = 15;
    private const int VersionWithSettingGrants = 15;
    private const int TurnPollMs = 60_000;

    private static readonly string Catalog = Read("Catalog.sql");

    private static readonly string SharedCatalog =
        Catalog + Read("SharedCatalog.sql").Replace("OWNER_ROLE", SharedRoles.Owner);

    // Without statistics, autovacuum leaves the tables alone. Only a superuser may set some of these.
    private static readonly string[] SharedSettings =
    [
        "timezone=UTC", "track_counts=off", "deadlock_timeout=24d", "jit=off", "statement_timeout=0",
        "max_parallel_workers_per_gather=0", "lock_timeout=0", "idle_in_transaction_session_timeout=0",
        "idle_session_timeout=0",
    ];

    private readonly Dictionary<string, bool> _users = [];    // true if the bridge has created the role
    private SharedSql? _sharedSql;
    private PostgresLink? _control;
    private int _version;

    public bool IsShared => !lease.Address.IsPrivate;

    /// <summary>Whether <see cref="BackendSignals"/> reach the server's processes.</summary>
    public bool CanSuspend => !IsShared && BackendSignals.AreSupported;

    /// <summary>A session outside the run's databases.</summary>
    public PostgresLink Control => _control!;

    /// <summary>Null on a private server.</summary>
    public SharedRoles? Roles { get; private set; }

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
        if (!IsShared)
        {
            return;
        }
        Roles = new SharedRoles(Control, index);
        _sharedSql = new SharedSql(Roles, RealName, lease.Address.User);
        if (index == 0)
        {
            TakeTurn();
            CleanShared();    // after a test that was killed
            Roles.CreateOwner(canGrantSettings: _version >= VersionWithSettingGrants);
        }
    }

    /// <summary>Returns the text for the real server, without using that server.</summary>
    public string Translate(SqlText sql) => _sharedSql?.Translate(sql) ?? sql.Rewritten;

    /// <summary>Returns the text for the real server, and creates the roles that it needs.</summary>
    public string Prepare(SqlText sql)
    {
        var text = Translate(sql);
        Roles?.CreateStandIns();
        return text;
    }

    /// <summary>Whether a user that has logged in has all rights, because no SQL has created it.</summary>
    public bool IsMadeSuperuser(string user) =>
        Roles is null ? _users.GetValueOrDefault(user, true) : !Roles.Restricted.Contains(user);

    /// <summary>Whether a shared server has denied a right. A program's own RAISE does not count.</summary>
    public bool IsOfGuard(PostgresMessage error) => IsShared && error.SqlState == NoPrivilege
        && (error.Field(NoticeField.Routine) != "exec_stmt_raise"
            || error.Field(NoticeField.Schema) == "testbed");

    public string Explain(PostgresMessage error) => new PostgresRefusalException(error).Message
        + (IsOfGuard(error) ? $". On a shared server, SQL does not run as a superuser. {SharedAdvice}" : "");

    public string RealName(string database) =>
        IsShared ? $"testbed_run_{StableHash.Of($"{index} {database}"):x16}" : database;

    /// <summary>Opens a session that depends on neither real time nor the server's own settings.</summary>
    /// <param name="database">The real name.</param>
    /// <param name="user">The program's user; null for the test and its schema.</param>
    /// <param name="settings">Further names and values in turns.</param>
    public PostgresLink Connect(string database, string? user, params IEnumerable<string> settings)
    {
        var address = lease.Address with { Database = database, User = user ?? lease.Address.User };
        if (Roles is not null)
        {
            return ConnectShared(address with { User = Roles.Of(user ?? "") }, settings);
        }
        if (address.User != lease.Address.User && !_users.ContainsKey(address.User))
        {
            // The schema may have created this role with fewer rights.
            Control.TryQuery($"create role {SqlRewriter.Name(address.User)} superuser login", out var error);
            _users[address.User] = error is null;
        }
        return Link(address, settings);
    }

    /// <summary>Opens a session with all rights, which must run no SQL of a program or a test.</summary>
    public PostgresLink ConnectSuperuser(string database, params IEnumerable<string> settings) => Link(
        lease.Address with { Database = database },
        IsShared ? SharedSettings.SelectMany(static one => one.Split('=')).Concat(settings) : settings);

    /// <summary>Returns the oid of a database, or null if it does not exist.</summary>
    public string? IdOf(string database) => Control
        .Query($"select oid from pg_database where datname = {SqlRewriter.Literal(database)}")
        .FirstOrDefault()?[0];

    /// <summary>
    /// Returns the name of a template with the catalog and this schema. Later runs reuse it.
    /// </summary>
    public string TemplateOf(SchemaScript schema, long nowMicroseconds)
    {
        var catalog = IsShared ? SharedCatalog : Catalog;
        var roles = Roles is null ? "" : $"{index} {string.Join(' ', Roles.Restricted)}";
        var hash = StableHash.Of($"{catalog}{nowMicroseconds} {roles} {schema.Text}");
        var template = $"testbed_template_{hash:x16}";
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
        Create(draft, "template0");
        using (var superuser = ConnectSuperuser(draft))
        {
            superuser.Query(catalog);
            using var author = Connect(draft, null, "testbed.now", $"{nowMicroseconds}");
            schema.Run(this, author);
            superuser.Query("vacuum freeze");
        }
        Control.Query($"alter database {draft} rename to {template}");
        return template;
    }

    public void Create(string database, string template)
    {
        var name = SqlRewriter.Name(database);
        var options = IsShared ? $"owner {SharedRoles.Owner}"
            : _version >= VersionWithStrategy ? "strategy file_copy" : "";
        Control.Query($"create database {name} template {template} {options}");
        if (IsShared)
        {
            Control.Query(string.Concat(
                SharedSettings.Select(one => $"alter database {name} set {one.Replace("=", "='")}';")));
        }
    }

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
            if (Roles is not null && index == 0)
            {
                CleanShared();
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

    private static string Read(string file)
    {
        using var reader = new StreamReader(typeof(RealPostgres).Assembly.GetManifestResourceStream(file)!);
        return reader.ReadToEnd();
    }

    /// <summary>The role itself must log in, because a superuser's session can regain its rights.</summary>
    private PostgresLink ConnectShared(ServerAddress address, IEnumerable<string> settings)
    {
        Roles!.CreateStandIns();
        try
        {
            return Link(address with { Password = SharedRoles.Password }, settings);
        }
        catch (PostgresRefusalException refusal) when (refusal.Error.SqlState is ['2', '8', ..])
        {
            throw new InvalidOperationException(
                $"The PostgreSQL in {PostgresLauncher.Variable} must admit Testbed's roles by password. Use "
                    + "an address for which pg_hba.conf has a line such as \"host all all samehost "
                    + $"scram-sha-256\". {refusal.Message}",
                refusal);
        }
    }

    private static PostgresLink Link(ServerAddress address, IEnumerable<string> settings) =>
        new(address, ["synchronize_seqscans", "off", .. settings]);

    private void CleanShared()
    {
        Drop(NamesLike(RunPattern));
        Roles!.RemoveAll();
    }

    /// <summary>All runs must use the same database, because an advisory lock belongs to one.</summary>
    private PostgresLink OpenShared()
    {
        try
        {
            return ConnectSuperuser("postgres");
        }
        catch (PostgresRefusalException)
        {
            return ConnectSuperuser(lease.Address.Database);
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
            + "select pg_drop_replication_slot(slot_name) from pg_get_replication_slots();"
            + "alter role all reset all; alter role current_user reset all");
    }
}
