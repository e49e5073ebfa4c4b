using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Replaces the parts of SQL that read the real clock without calling a function, and the timeouts, which
/// would run in real time. Catalog.sql defines the replacements. All other text stays as it is.
/// </summary>
internal sealed class SqlRewriter
{
    private const string TimeTypes = "timestamp|timestamptz|date|time|timetz";

    private readonly string _sql;
    private readonly SqlEdits _edits;

    private SqlRewriter(string sql) => (_sql, _edits) = (sql, new SqlEdits(sql));

    public static string Rewrite(string sql, IEnumerable<SqlStatement> statements)
    {
        var rewriter = new SqlRewriter(sql);
        foreach (var statement in statements)
        {
            for (var at = 0; at < statement.Count; at++)
            {
                rewriter.RewriteToken(statement, at);
            }
        }
        return rewriter._edits.ToString();
    }

    public static string Literal(string text) => $"'{text.Replace("'", "''")}'";

    public static string Name(string name) => $"\"{name.Replace("\"", "\"\"")}\"";

    /// <summary>Returns the value of a special literal such as 'today', or null.</summary>
    private static string? SpecialTime(string text) => text.Trim().ToLowerInvariant().Split(' ', 2) switch
    {
        ["now" or "now()"] => "now()",
        [var day] => SpecialDay(day),
        [var day, var time] when SpecialDay(day) is { } date => $"({date} || {Literal($" {time}")})",
        _ => null,
    };

    private static string? SpecialDay(string word) => word switch
    {
        "today" => "\"current_date\"()",
        "tomorrow" => "(\"current_date\"() + 1)",
        "yesterday" => "(\"current_date\"() - 1)",
        _ => null,
    };

    private static bool IsTimeType(SqlToken token) => Wildcards.Match(TimeTypes, token.Word);

    /// <summary>Whether the keyword names a column: after a dot, after AS, or right after a value.</summary>
    private static bool IsLabel(SqlStatement statement, int at) => statement[at - 1] switch
    {
        { Word: "." or "as" } => true,
        _ when FollowsInto(statement, at) => false,
        { Word: "]" or "true" or "false" or "null" or "end" } => true,
        { Word: ")" } => statement[OpeningOf(statement, at - 1) - 1].Word is not ("on" or "operator"),
        { Word: "distinct" or "all" or "not" or "case" or "variadic" or "where" } => false,
        { Kind: SqlTokenKind.Word } =>
            statement[at - 2].Word is "." or "::" or "," or "select" or "returning",
        { Kind: var kind } => kind is not (SqlTokenKind.None or SqlTokenKind.Symbol),
    };

    /// <summary>PL/pgSQL allows "select into a, b current_date, 1".</summary>
    private static bool FollowsInto(SqlStatement statement, int at) => statement[at - 1].IsName
        && (statement[at - 2].Word is "into" or "strict"
            || (statement[at - 2].Word is "," or "." && FollowsInto(statement, at - 2)));

    private static int OpeningOf(SqlStatement statement, int closingAt)
    {
        var at = closingAt;
        for (var depth = 1; depth > 0 && at > 0;)
        {
            depth += statement[--at].Word switch { ")" => 1, "(" => -1, _ => 0 };
        }
        return at;
    }

    private void RewriteToken(SqlStatement statement, int at)
    {
        var token = statement[at];
        if (at == statement.BodyIndex)
        {
            _edits.ReplaceContent(token, Rewrite(token.Value, [statement.Body!]));
        }
        else if (token.Kind == SqlTokenKind.Text && SpecialTime(token.Value) is { } time)
        {
            RewriteSpecialTime(statement, at, time);
        }
        else if (token.Word is "current_timestamp" or "current_date" or "current_time" or "localtimestamp"
            or "localtime" && !IsLabel(statement, at))
        {
            _edits.Replace(token, token, Name(token.Word) + (statement[at + 1].Word == "(" ? "" : "()"));
        }
        else if (token.IsName && SessionTimeouts.Names.Contains(token.Value))
        {
            RewriteTimeout(statement, at);
        }
    }

    /// <summary>Only a type beside the literal shows that it is a time and not text.</summary>
    private void RewriteSpecialTime(SqlStatement statement, int at, string time)
    {
        var (token, next) = (statement[at], statement[at + 1].Word);
        var isCast = next == "::" || (next == "as" && statement[at - 2].Word == "cast");
        var isCastOfText = next == "::" && statement[at + 2].Word == "text" && statement[at + 3].Word == ")"
            && statement[at + 4].Word == "::" && IsTimeType(statement[at + 5]);
        var typeAt = statement[at - 3].Word is "with" or "without" ? at - 4 : at - 1;
        typeAt -= statement[typeAt].Word == ")" ? 3 : 0;    // a precision
        var isCall = IsTimeType(statement[at - 2]) && statement[at - 1].Word == "(" && next == ")";
        if ((isCast && IsTimeType(statement[at + 2])) || isCastOfText || isCall)
        {
            _edits.Replace(token, token, $" {time}");
        }
        else if (IsTimeType(statement[typeAt]))
        {
            var type = _sql[statement[typeAt].Start..statement[at - 1].End];
            _edits.Replace(statement[typeAt], token, $"({time}::{type})");
        }
    }

    /// <summary>A value that is no duration stays with the real setting, which then refuses it.</summary>
    private void RewriteTimeout(SqlStatement statement, int at)
    {
        var token = statement[at];
        var verbAt = statement[at - 1].Word is "local" or "session" ? at - 2 : at - 1;
        var isSetting = statement.BeginsAt(verbAt) || statement.Verb == "alter"
            || (statement.Verb == "create" && statement.BodyIndex is not null);
        switch (isSetting ? statement[verbAt].Word : "")
        {
            case "set" when SessionTimeouts.ValueAt(statement, at) is not null:
            case "reset":
                _edits.Replace(token, token, SessionTimeouts.Prefix + token.Value);
                break;
            case "show":
                _edits.Replace(
                    statement[verbAt], token, $"select current_setting('{token.Value}') as {token.Value}");
                break;
            default:
                break;
        }
    }
}
