using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Translates SQL for a shared server. It gives roles and databases their real names, and passes statements
/// that need a superuser to SharedCatalog.sql. It is no guard: the server refuses a statement that it misses.
/// </summary>
/// <param name="roles">The run's roles.</param>
/// <param name="realDatabase">Returns the real name of a database.</param>
/// <param name="superuser">The user in TESTBED_POSTGRES.</param>
internal sealed class SharedSql(SharedRoles roles, Func<string, string> realDatabase, string superuser)
{
    private const string Verbs = "create|alter|drop|grant|revoke|comment|reassign|set|reset|do";
    private const string BuiltInRoles = "public|none|default|current_user|current_role|session_user|pg_*";

    private readonly HashSet<string> _superusers = [superuser, "postgres"];

    public string Translate(SqlText text)
    {
        if (!text.Statements.Any(static one => Wildcards.Match(Verbs, one.Verb)))
        {
            return text.Rewritten;
        }
        var edits = new SqlEdits(text.Rewritten);
        foreach (var statement in SqlText.Of(text.Rewritten).Statements)
        {
            TranslateStatement(text.Rewritten, statement, edits);
        }
        return edits.ToString();
    }

    private static string Elevate(params IEnumerable<string> statements) =>
        $"call pg_catalog.testbed_elevate({string.Join(", ", statements.Select(SqlRewriter.Literal))})";

    private static string SetReplicationRole(string value, bool isLocal) =>
        $"call pg_catalog.testbed_set_replication_role({SqlRewriter.Literal(value)}, {isLocal})";

    private static bool IsRoleWord(string word) => word is "role" or "user" or "group";

    private static bool NeedsSuperuser(string[] words) => words switch
    {
        [_, "extension" or "publication" or "event", ..] and not ["set" or "reset", ..] => true,
        ["comment", "on", "extension" or "publication" or "event", ..] => true,
        ["alter", "table", .., "trigger", "all"] => true,
        ["alter", "database", _, "owner" or "set" or "reset", ..] => true,
        ["grant" or "revoke", ..] => !words.Contains("on"),
        _ => false,
    };

    /// <summary>Returns the indexes of the names in the list that begins at this token.</summary>
    private static IEnumerable<int> ListAt(SqlStatement statement, int at)
    {
        at += statement[at].Word switch { "group" => 1, "if" => 2, _ => 0 };
        for (; statement[at].IsName || statement[at].Kind == SqlTokenKind.Text; at += 2)
        {
            yield return at;
            if (statement[at + 1].Word != ",")
            {
                break;
            }
        }
    }

    private void TranslateStatement(string sql, SqlStatement statement, SqlEdits edits)
    {
        if (statement.BodyIndex is { } bodyAt)
        {
            edits.ReplaceContent(statement[bodyAt], TranslateCode(statement[bodyAt].Value, statement.Body!));
            return;
        }
        if (!Wildcards.Match(Verbs, statement.Verb))
        {
            return;
        }
        var names = RealNames(statement);
        var words = Enumerable.Range(0, statement.Count).Select(at => names.GetValueOrDefault(at)
            ?? (statement[at].Word is [_, ..] word ? word : sql[statement[at].Start..statement[at].End]));
        if (Substitute(statement, [.. words]) is { } substitute)
        {
            edits.Replace(statement[0], statement[statement.Count - 1], substitute);
            return;
        }
        foreach (var (at, name) in names)
        {
            edits.Replace(statement[at], statement[at], name);
        }
    }

    /// <summary>Translates the statements of a function, and each whole one that EXECUTE gets.</summary>
    private string TranslateCode(string code, SqlStatement body)
    {
        var edits = new SqlEdits(code);
        for (var at = 0; at < body.Count; at++)
        {
            if (body[at - 1].Word == "execute" && body[at].Kind == SqlTokenKind.Text
                && body[at + 1].Word == ";")
            {
                edits.ReplaceContent(body[at], Translate(SqlText.Of(body[at].Value)));
            }
            else if (body.BeginsAt(at) && Wildcards.Match(Verbs, body[at].Word))
            {
                var tokens = SqlTokenizer.Statements(SqlTokenizer.From(code, body[at].Start)).First();
                TranslateStatement(code, new SqlStatement(tokens), edits);
                at += tokens.Count;
            }
        }
        return edits.ToString();
    }

    /// <summary>Returns the real names of the statement's roles and databases, by their indexes.</summary>
    private SortedDictionary<int, string> RealNames(SqlStatement statement)
    {
        SortedDictionary<int, string> names = [];
        for (var at = 0; at < statement.Count; at++)
        {
            if (NamingAfter(statement, at) is not { } realName)
            {
                continue;
            }
            foreach (var index in ListAt(statement, at + 1))
            {
                if (!Wildcards.Match(BuiltInRoles, statement[index].Value))
                {
                    names[index] = realName(statement[index].Value);
                }
            }
        }
        return names;
    }

    /// <summary>Returns null unless roles or databases follow this token.</summary>
    private Func<string, string>? NamingAfter(SqlStatement statement, int at)
    {
        var (verb, kind, next) = (statement.Verb, statement[1].Word, statement[at + 1].Word);
        var isGrant = verb is "grant" or "revoke" || (verb, kind) is ("alter", "default");
        return (statement[at - 2].Word, statement[at - 1].Word, statement[at].Word) switch
        {
            (not ("rename" or "column" or "attribute"), "owner", "to") when verb == "alter" => roles.Of,
            (_, _, "authorization") when kind == "schema" => roles.Of,
            (_, "for", "role" or "user") or (_, "granted", "by") when isGrant => roles.Of,
            (_, _, "to") when verb == "reassign" => roles.Of,
            (_, "owned", "by") when kind == "owned" => roles.StandIn,
            (_, _, "to" or "from") when isGrant => roles.StandIn,
            (_, not ("rename" or "similar"), "to") when kind == "policy" => roles.StandIn,
            (_, "", _) when verb is "grant" or "revoke" && !statement.Mentions("on") => Acting,
            (_, not ".", "role" or "authorization") or (not ".", "role", "to" or "=")
                when verb == "set" && next != "to" => Acting,
            ("", "alter", "database") => realDatabase,
            (_, "on", "database") when isGrant || verb == "comment" => realDatabase,
            (_, "in", "database") when IsRoleWord(kind) => realDatabase,
            _ => null,
        };
    }

    private string Acting(string role) =>
        _superusers.Contains(role) ? SharedRoles.Owner : roles.StandIn(role);

    /// <summary>Returns null if the statement needs only its real names.</summary>
    private string? Substitute(SqlStatement statement, string[] words) => words switch
    {
        ["create" or "alter" or "drop", var kind, not ("mapping" or "all"), ..] when IsRoleWord(kind) =>
            Elevate(RoleChanges(statement, words)),
        ["set", .. var scope, "session", "authorization", var role] =>
            $"set {string.Concat(scope)} role {(role == "default" ? "none" : role)}",
        ["set", .. var scope, "session_replication_role", _, _] =>
            SetReplicationRole(statement[words.Length - 1].Value, isLocal: scope is ["local"]),
        ["reset", "session_replication_role"] => SetReplicationRole("default", isLocal: false),
        ["reset", "session", "authorization"] => "reset role",
        ["alter", "publication" or "event", .., "owner", "to", _] =>
            Elevate($"{string.Join(' ', words[..^1])} current_user"),
        _ when NeedsSuperuser(words) => Elevate(string.Join(' ', words)),
        ["alter", not "schema", .., "owner", "to", var heir]
            when roles.Restricted.Contains(statement[words.Length - 1].Value) && !words.Contains("rename") =>
            $"call pg_catalog.testbed_give({SqlRewriter.Literal(string.Join(' ', words))}, '{heir}')",
        _ => null,
    };

    /// <summary>A stand-in exists already. It keeps its password, and gets no right on the server.</summary>
    private List<string> RoleChanges(SqlStatement statement, string[] words)
    {
        var (name, options) = (statement[2].Value, words[3..]);
        if (statement.Verb == "drop")
        {
            roles.Restricted.ExceptWith(ListAt(statement, 2).Select(at => statement[at].Value));
            return [$"alter role {SharedRoles.Owner}"];    // has no effect, but needs the same right
        }
        if (options is ["set" or "reset" or "rename" or "add" or "drop", ..] or ["in", "database", ..])
        {
            return [$"alter role {roles.Of(name)} {string.Join(' ', options)}"];
        }
        if (options.Contains("superuser"))
        {
            _superusers.Add(name);
            roles.Restricted.Remove(name);
        }
        else if (statement.Verb == "create" || options.Contains("nosuperuser"))
        {
            _superusers.Remove(name);
            roles.Restricted.Add(name);
        }
        var role = roles.StandIn(name);
        var kept = options.Where(static one => Wildcards.Match("*inherit|*bypassrls", one));
        return
        [
            string.Join(' ', ["alter role", role, .. kept]),
            .. from at in Enumerable.Range(3, options.Length)
               where IsRoleWord(words[at]) || words[at] == "admin"
               from index in ListAt(statement, at + 1)
               let given = statement[index].Value
               let other = Wildcards.Match(BuiltInRoles, given) ? given : roles.StandIn(given)
               select words[at - 1] == "in" ? $"grant {other} to {role}" : $"grant {role} to {other}",
        ];
    }
}
