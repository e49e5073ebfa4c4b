using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The facts about one statement that the bridge needs.</summary>
internal sealed class SqlStatement
{
    private readonly List<SqlToken> _tokens;

    public SqlStatement(List<SqlToken> tokens)
    {
        _tokens = tokens;
        Verb = (this[0].Word, this[1].Word, this[2].Word) switch
        {
            ("start", _, _) => "begin",
            ("end", _, _) => "commit",
            ("abort", _, _) => "rollback",
            ("rollback", "to", _) or ("rollback", _, "to") or ("release", _, _) => "savepoint",
            var (first, _, _) => first,
        };
        BodyIndex = FindBody();
        Body = BodyIndex is { } index ? new SqlStatement(SqlTokenizer.Split(this[index].Value)) : null;
        Tables = new SqlTables(this);
        (Refusal, ServerWidePart) = (FindRefusal(), FindServerWidePart());
        SeesSessions = Mentions("pg_stat_activity|pg_locks|pg_blocking_pids|pg_*_backend");
        MentionsTimeouts = Mentions("*_timeout|set_config");
    }

    /// <summary>The first word. Its synonyms, and all statements on savepoints, have one name each.</summary>
    public string Verb { get; }

    public int Count => _tokens.Count;

    /// <summary>The index of the literal with the code of a function or of DO; null without one.</summary>
    public int? BodyIndex { get; }

    /// <summary>The tokens of that code.</summary>
    public SqlStatement? Body { get; }

    public SqlTables Tables { get; }

    /// <summary>The part that no run may send, such as "ALTER SYSTEM"; null if there is none.</summary>
    public string? Refusal { get; }

    /// <summary>The part that changes more than its own database, such as "CREATE ROLE"; or null.</summary>
    public string? ServerWidePart { get; }

    /// <summary>True if the statement needs the list of sessions, now or when its code runs.</summary>
    public bool SeesSessions { get; }

    public bool MentionsTimeouts { get; }

    /// <summary>True for ALTER TABLE ... ENABLE ROW LEVEL SECURITY.</summary>
    public bool EnablesPolicies => Verb is "alter" or "do" && Mentions("enable") && Mentions("security");

    /// <summary>True if the statement begins or ends a transaction or a savepoint.</summary>
    public bool IsControl => Verb is "begin" or "commit" or "rollback" or "savepoint";

    /// <summary>False if a rollback would leave a part of the statement's effect.</summary>
    public bool CanBeUndone =>
        Verb is not ("call" or "copy" or "prepare" or "deallocate" or "discard" or "fetch" or "move")
        && !(Verb == "set" && Mentions("transaction|transaction_*"))
        && !Mentions("concurrently|pg_advisory_unlock*|pg_try_advisory_lock*|pg_*_backend|pg_export_snapshot")
        && Body?.Mentions("commit|rollback") != true;

    /// <summary>The calls that take a lock which outlasts a rollback.</summary>
    public int SessionLockCount =>
        _tokens.Count(static one => Wildcards.Match("pg_advisory_lock*", one.Word))
        + (Body?.SessionLockCount ?? 0);

    /// <summary>Returns a token of the kind None outside the statement.</summary>
    public SqlToken this[int index] =>
        index >= 0 && index < Count ? _tokens[index] : new(SqlTokenKind.None, 0, 0, "");

    /// <summary>Whether the statement or its code has a name that fits one of the patterns.</summary>
    public bool Mentions(string patterns) =>
        _tokens.Exists(one => one.IsName && Wildcards.Match(patterns, one.Value))
        || Body?.Mentions(patterns) == true;

    /// <summary>Whether a statement begins at the token, also inside the code of a function.</summary>
    public bool BeginsAt(int index) =>
        index == 0 || this[index - 1].Word is ";" or "begin" or "atomic" or "then" or "else" or "loop";

    private int? FindBody()
    {
        var kind = this[this[1].Word == "or" ? 3 : 1].Word;
        var languageAt = _tokens.FindLastIndex(static one => one.Word == "language");
        var language = languageAt < 0 ? "plpgsql" : this[languageAt + 1].Value.ToLowerInvariant();
        if (!(Verb == "do" || (Verb == "create" && kind is "function" or "procedure"))
            || language is not ("sql" or "plpgsql"))
        {
            return null;
        }
        return Enumerable.Range(0, Count).Cast<int?>().FirstOrDefault(at =>
            this[at!.Value].Kind == SqlTokenKind.Text
            && (Verb == "do" ? at != languageAt + 1 : this[at.Value - 1].Word == "as"));
    }

    private string? FindRefusal() => Find(static (first, second) => (first, second) switch
    {
        ("alter", "system") or ("prepare", "transaction") => true,
        ("create", "subscription" or "tablespace") => true,
        _ => false,
    });

    private string? FindServerWidePart() =>
        Find(static (first, second) => (first, second) switch
        {
            ("create" or "alter" or "drop", "role" or "user" or "group" or "database" or "tablespace") =>
                true,
            ("drop" or "reassign", "owned") => true,
            _ => false,
        })
        ?? FindServerWideGrant();

    /// <summary>A grant of a role has no ON.</summary>
    private string? FindServerWideGrant()
    {
        for (var at = 0; at < Count; at++)
        {
            if (this[at].Word is "grant" or "revoke" or "comment" && BeginsAt(at))
            {
                var rest = _tokens.Skip(at).Select(static one => one.Word)
                    .TakeWhile(static one => one != ";");
                var kind = rest.SkipWhile(static one => one != "on").ElementAtOrDefault(1);
                if (kind is null or "database" or "role" or "tablespace" or "parameter")
                {
                    return $"{this[at].Word} {(kind is null ? "role" : $"on {kind}")}".ToUpperInvariant();
                }
            }
        }
        return Body?.FindServerWideGrant();
    }

    /// <summary>Looks at the first two words of each statement, also of one that EXECUTE builds.</summary>
    private string? Find(Func<string, string, bool> fits)
    {
        for (var at = 0; at < Count; at++)
        {
            var isBuilt = this[at].Kind == SqlTokenKind.Text
                && (this[at - 1].Word == "execute" || this[at - 3].Word == "execute");
            if (isBuilt && new SqlStatement(SqlTokenizer.Split(this[at].Value)).Find(fits) is { } built)
            {
                return built;
            }
            if (BeginsAt(at) && fits(this[at].Word, this[at + 1].Word) && this[at + 2].Word != "mapping")
            {
                return $"{this[at].Word} {this[at + 1].Word}".ToUpperInvariant();
            }
        }
        return Body?.Find(fits);
    }
}
