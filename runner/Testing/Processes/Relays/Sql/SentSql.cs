using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Relays;

/// <summary>One SQL statement of a request.</summary>
/// <param name="Text">Without comments. Each character is one byte of the request.</param>
/// <param name="Effect">The statement's kind.</param>
/// <param name="Start">Its position in a text with several statements.</param>
internal sealed record SentSql(string Text, SqlEffect Effect, int Start)
{
    private const int ShownMax = 160;
    private const int ValueMax = 40;

    /// <summary>Drivers and pools send such queries by themselves, but none that lock rows.</summary>
    private const string DriverQuery =
        @"@@|\b(pg_|information_schema|(version|database|current_s\w+|set_config|last_insert_id)\()";

    private static readonly Regex MySqlToken = Patterns.Of(
        @"(?<blank>\s+|(--(?=\s)|#)[^\n]*|/\*.*?\*/)"
            + @"|(?<quoted>'(?>[^'\\]+|\\.)*'|""(?>[^""\\]+|\\.)*""|`[^`]*`)|\w+|.");

    /// <summary>The first match decides.</summary>
    private static readonly (Regex Words, SqlEffect Effect)[] Effects =
    [
        (Patterns.Of(@"^(commit|end)( work| transaction)?( and( no)? chain)?$"), SqlEffect.Commit),
        (Patterns.Of(@"^(insert|update|delete|merge|upsert|replace|call|load data)\b"), SqlEffect.Write),
        (Patterns.Of(@"^with\b.*[()] ?(insert|update|delete|merge)\b"), SqlEffect.Write),
        (Patterns.Of(@"^copy (?!\().*\bfrom\b"), SqlEffect.Write),
        (Patterns.Of(@"^[( ]*(select|with)\b.*\bfor (no key )?(update|share)\b"), SqlEffect.Lock),
        (Patterns.Of(DriverQuery), SqlEffect.Other),
        (Patterns.Of(@"^[( ]*(select|with)\b.*(\bfrom\b|\()|^execute\b"), SqlEffect.Read),
    ];

    /// <summary>A name before a parenthesis, unless it is a keyword or a common built-in function.</summary>
    private static readonly Regex OwnFunction = Patterns.Of(
        @"^execute\b|('|\b(?!(select|from|join|lateral|on|using|where|and|or|not|in|any|all|exists|as|by|over"
            + @"|filter|values|when|then|else|union|array|row|cast|coalesce|nullif|count|sum|min|max|avg|now"
            + @"|lower|upper)\b)\w+) ?\(");

    private static readonly Regex MySqlRoutine = Patterns.Of(@"^create\b.*\bbegin\b|^begin not atomic");

    private static readonly Regex Parameter = Patterns.Of(@"'[^']*'|\$(?<number>[0-9]{1,5})|\?");
    private static readonly Regex Secret = Patterns.Of($@"({SecretNames.Words}|identified)\w*");

    /// <summary>The parameters as literals. The list may end early.</summary>
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>
    /// Whether a query of PostgreSQL calls a function that may write. The response never shows a write. But a
    /// server can shut down before it responds to any statement, so that error fits a mere read too.
    /// </summary>
    public bool MayWrite { get; init; }

    public bool CanFail => Effect != SqlEffect.Other;

    public bool Changes => Effect is SqlEffect.Write or SqlEffect.Commit;

    public static List<SentSql> Split(string sql, ServerProtocol protocol) => protocol == ServerProtocol.MySql
        ? SplitMySql(sql)
        : [.. SqlTokenizer.Statements(SqlTokenizer.From(sql, 0)).Select(tokens => OfPostgres(sql, tokens))];

    /// <summary>Whether the statements end with a commit, or with a write that commits by itself.</summary>
    public static bool Commits(List<SentSql> statements, bool isInTransaction) => statements switch
    {
        [.., { Effect: SqlEffect.Commit }] => isInTransaction || statements.Count > 1,
        [.., ({ Effect: SqlEffect.Write } or { MayWrite: true }) and var last] => !isInTransaction
            && statements.TrueForAll(static it => it.CanFail)
            && !last.Text.StartsWith("copy", StringComparison.OrdinalIgnoreCase),
        _ => false,
    };

    public static string Show(IEnumerable<SentSql> statements) => CallWords.Short(
        string.Join("; ", statements.Take(ShownMax).Select(static it => it.WithValues())), ShownMax);

    /// <summary>Prefers the shape that the bytes would have in an unknown protocol.</summary>
    public static string ShapeOf(ReadOnlySpan<byte> sent, SentSql? statement) =>
        OpaqueDialogue.ShapeOf(Encoding.Latin1.GetString(sent)) is { Length: > 0 } shape
            ? shape
            : OpaqueDialogue.LettersOf(statement?.Text.Split('\'')[0] ?? "");

    public static string Literal(ReadOnlySpan<byte> value)
    {
        if (!Utf8.IsValid(value) || value.ContainsAnyInRange((byte)0, (byte)8))
        {
            return CallWords.Data(null, value.ToArray());
        }
        var text = CallWords.Short(Encoding.UTF8.GetString(value), ValueMax);
        return text is not "" && text.All(char.IsAsciiDigit) ? text : $"'{text}'";
    }

    private static SentSql OfPostgres(string sql, List<SqlToken> tokens)
    {
        StringBuilder text = new(), words = new();
        var previousEnd = tokens[0].Start;
        foreach (var token in tokens)
        {
            var blank = token.Start > previousEnd ? " " : "";
            var written = sql.AsSpan(token.Start..token.End);
            var isQuoted = token.Kind is SqlTokenKind.Text or SqlTokenKind.QuotedName;
            text.Append(blank).Append(written);
            words.Append(blank).Append(isQuoted ? "''" : written);
            previousEnd = token.End;
        }
        var effect = EffectOf(words.ToString());
        return new(text.ToString(), effect, tokens[0].Start)
        {
            MayWrite = effect is SqlEffect.Read or SqlEffect.Lock && OwnFunction.IsMatch(words.ToString()),
        };
    }

    private static List<SentSql> SplitMySql(string sql)
    {
        var (statements, start) = (new List<SentSql>(), 0);
        StringBuilder text = new(), words = new();
        for (var token = MySqlToken.Match(sql + "\n;"); token.Success; token = token.NextMatch())
        {
            if (token.ValueSpan is ";"
                && (token.Index > sql.Length || !MySqlRoutine.IsMatch(words.ToString())))
            {
                var effect = EffectOf(words.ToString().TrimEnd());
                statements.Add(new(text.ToString().TrimEnd(' '), effect, start));
                (text.Length, words.Length, start) = (0, 0, token.Index + 1);
            }
            else if (!token.Groups["blank"].Success)
            {
                text.Append(token.ValueSpan);
                words.Append(token.Groups["quoted"].Success ? "''" : token.ValueSpan);
            }
            else if (text is [.., not ' '])
            {
                text.Append(' ');
                words.Append(' ');
            }
        }
        return statements.FindAll(static it => it.Text is not "");
    }

    /// <summary>Takes a statement with single blanks, and without the content of its quotes.</summary>
    private static SqlEffect EffectOf(string words) =>
        Effects.FirstOrDefault(it => it.Words.IsMatch(words)).Effect;

    private string WithValues()
    {
        var text = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(Text));
        if (Secret.Match(text) is { Success: true } secret)
        {
            return text[..(secret.Index + secret.Length)] + " ...";
        }
        var (next, hasNumbers) = (0, text.Contains("$1", StringComparison.Ordinal));
        return Parameter.Replace(text, found =>
        {
            var index = found.Groups["number"] is { Success: true } number
                ? int.Parse(number.ValueSpan, CultureInfo.InvariantCulture) - 1
                : found.Value == "?" && !hasNumbers ? next++ : -1;
            return Values.ElementAtOrDefault(index) ?? found.Value;
        });
    }
}

internal enum SqlEffect
{
    /// <summary>A statement that the relay never fails, such as SET, BEGIN, ROLLBACK or DDL.</summary>
    Other,
    Read,

    /// <summary>A read that locks rows.</summary>
    Lock,
    Write,
    Commit,
}
