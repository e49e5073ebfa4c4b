using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Replaces the parts of SQL that read the real clock without calling a function, and the timeouts, which
/// would run in real time. Catalog.sql defines the replacements. All other text stays as it is.
/// </summary>
internal sealed class SqlRewriter
{
    private const string TimeTypes = "timestamp|timestamptz|date|time|timetz";

    private readonly string _sql;
    private readonly StringBuilder _result = new();
    private int _copiedEnd;

    private SqlRewriter(string sql) => _sql = sql;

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
        return rewriter._copiedEnd == 0 ? sql : $"{rewriter._result}{sql[rewriter._copiedEnd..]}";
    }

    public static string Literal(string text) => $"'{text.Replace("'", "''")}'";

    public static string Name(string name) => $"\"{name.Replace("\"", "\"\"")}\"";

    /// <summary>Returns the value of a special literal such as 'today', or null.</summary>
    private static string? SpecialTime(string text) => text.Trim().ToLowerInvariant() switch
    {
        "now" => "now()",
        "today" => "\"current_date\"()",
        "tomorrow" => "(\"current_date\"() + 1)",
        "yesterday" => "(\"current_date\"() - 1)",
        _ => null,
    };

    private static bool IsTimeType(SqlToken token) => ShimTable.Matches(TimeTypes, token.Word);

    private void RewriteToken(SqlStatement statement, int at)
    {
        var token = statement[at];
        if (at == statement.BodyIndex)
        {
            RewriteBody(token, statement.Body!);
        }
        else if (token.Kind == SqlTokenKind.Text && SpecialTime(token.Value) is { } time)
        {
            RewriteSpecialTime(statement, at, time);
        }
        else if (token.Word is "current_timestamp" or "current_date" or "current_time" or "localtimestamp"
            or "localtime" && statement[at - 1].Word is not ("." or "as"))
        {
            Replace(token, token, Name(token.Word) + (statement[at + 1].Word == "(" ? "" : "()"));
        }
        else if (token.IsName && SessionTimeouts.Names.Contains(token.Value))
        {
            RewriteTimeout(statement, at);
        }
    }

    private void RewriteBody(SqlToken literal, SqlStatement body)
    {
        var code = Rewrite(literal.Value, [body]);
        if (code == literal.Value)
        {
            return;
        }
        var written = _sql[literal.Start..literal.End];
        var quote = written[0] == '$' ? written[..(written.IndexOf('$', 1) + 1)] : "";
        var prefix = written[0] is 'e' or 'E' ? "E" : "";
        if (prefix is "" || !code.Contains("\\'"))
        {
            Replace(literal, literal, quote is "" ? prefix + Literal(code) : quote + code + quote);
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
        if ((isCast && IsTimeType(statement[at + 2])) || isCastOfText)
        {
            Replace(token, token, $" {time}");
        }
        else if (IsTimeType(statement[typeAt]))
        {
            var type = _sql[statement[typeAt].Start..statement[at - 1].End];
            Replace(statement[typeAt], token, $"({time}::{type})");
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
                Replace(token, token, SessionTimeouts.Prefix + token.Value);
                break;
            case "show":
                Replace(
                    statement[verbAt], token, $"select current_setting('{token.Value}') as {token.Value}");
                break;
            default:
                break;
        }
    }

    private void Replace(SqlToken first, SqlToken last, string text)
    {
        _result.Append(_sql, _copiedEnd, first.Start - _copiedEnd).Append(text);
        _copiedEnd = last.End;
    }
}
