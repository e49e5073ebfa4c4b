using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The roles of a run on a shared server. None is a superuser, so the server's own permissions protect its
/// other objects. Each role that SQL names gets a stand-in, because the server may have a role of that name.
/// </summary>
/// <param name="control">A session of the superuser.</param>
/// <param name="index">Counts the run's PostgreSQL servers from 0.</param>
internal sealed class SharedRoles(PostgresLink control, int index)
{
    /// <summary>Owns the run's databases, and stands for each superuser.</summary>
    public const string Owner = "testbed_role_0000000000000000";

    // Only a superuser may change these settings, although they concern only the session.
    private const string Settings = "session_replication_role, lc_messages, track_io_timing, log_statement, "
        + "log_min_messages, log_min_error_statement, log_min_duration_statement";

    // A role stays, without any right, while a template has an object or a grant of it.
    private const string RemovalSql = $$"""
        do $$
        declare
          own regrole;
          other regrole;
        begin
          for own in select oid from pg_roles where rolname ~ '^testbed_role_[0-9a-f]{16}$' loop
            if current_setting('server_version_num')::int >= 150000 then
              execute format('revoke all on parameter {{Settings}} from %s', own);
            end if;
            begin
              execute format('drop role %s', own);
            exception when dependent_objects_still_exist then
              execute format('alter role %s nologin nobypassrls inherit; alter role %1$s reset all', own);
              for other in select roleid from pg_auth_members where member = own loop
                execute format('revoke %s from %s cascade', other, own);
              end loop;
            end;
          end loop;
        end $$
        """;

    private readonly List<string> _standIns = [];
    private int _existingCount;

    public static string Password { get; } = RandomNumberGenerator.GetHexString(32);

    /// <summary>The roles that SQL has created, other than superusers.</summary>
    public SortedSet<string> Restricted { get; } = new(StringComparer.Ordinal);

    public bool HasStandIns => _standIns.Count > 0;

    /// <summary>The role with which the user logs in, and owns objects.</summary>
    public string Of(string user) => Restricted.Contains(user) ? StandIn(user) : Owner;

    /// <summary>The stand-in exists after the next <see cref="CreateStandIns"/>.</summary>
    public string StandIn(string role)
    {
        var name = $"testbed_role_{StableHash.Of($"{index} {role}"):x16}";
        if (!_standIns.Contains(name))
        {
            _standIns.Add(name);
        }
        return name;
    }

    public void CreateOwner(bool canGrantSettings) => control.Query(CreationSql(Owner)
        + $"alter role {Owner} bypassrls; grant pg_monitor to {Owner};"
        + (canGrantSettings ? $"grant set on parameter {Settings} to {Owner}" : ""));

    public void CreateStandIns()
    {
        foreach (var name in _standIns.Skip(_existingCount))
        {
            control.Query($"{CreationSql(name)} grant {name} to {Owner}");
        }
        _existingCount = _standIns.Count;
    }

    /// <summary>Call when the databases of all runs are gone.</summary>
    public void RemoveAll() => control.Query(RemovalSql);

    private static string CreationSql(string name) => $"""
        do $$ begin create role {name}; exception when duplicate_object then end $$;
        alter role {name} login password '{Password}';
        """;
}
