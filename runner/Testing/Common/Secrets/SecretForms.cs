using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Common;

/// <summary>
/// Finds the secrets in a text: after a name such as password, or by a form such as that of a URL or a
/// token. The text may be JSON, XML, a connection string, a JAAS line, a shell command or a line of a log.
/// </summary>
internal static partial class SecretForms
{
    public const string Mask = "***";
    public const int MatchMsMax = 60_000;

    private const RegexOptions AnyCase =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>A text that was cut short may lack the closing quote.</summary>
    private const string Quoted = """
        \Gb?(\\"(?<secret>(?!\\").(.*?))(\\"|$)|"(?<secret>(\\.|[^"\n])*)|'(?<secret>('\\''|'"'"'|[^'\n])*))
        """;

    /// <summary>The arguments of a program, up to some flag of the same command.</summary>
    private const string Arguments = """\s((?>(?<=[\s=])("[^"\n]*"|'[^'\n]*')|[^;|&\n])*?\s)??""";

    /// <summary>A client up to the short flag for its password. A port mapping of Docker is none.</summary>
    private const string PasswordFlag = $$"""
        \b((mysql|mariadb)\w*{{Arguments}}(?-i:-p) | (redis|valkey)-cli{{Arguments}}-a\s
        | (sqlcmd|bcp|mosquitto_[ps]ub){{Arguments}}(?-i:-P)[ ]?(?!-)
        | (mongo(sh|dump|restore|import|export)?|cqlsh|cypher-shell|rabbitmqadmin){{Arguments}}
            (?-i:-p)[ ]?(?!-|["']?[\d.:]+:\d+))
        """;

    /// <summary>Most texts have none of these, so their names need no closer look.</summary>
    private static readonly SearchValues<string> PartsOfNames = SearchValues.Create(
        ["pass", "pw", "secret", "token", "sig", "credential", "assertion", "key", "info", "hmac", "auth",
            "cookie", "honeycomb", "LoginModule", "code="],
        StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the secrets in the order of the text. They do not overlap.</summary>
    public static List<FoundSecret> In(string text)
    {
        var byName = text.AsSpan().ContainsAny(PartsOfNames) ? AfterNames(text).Concat(InPairs(text)) : [];
        var byForm = Form().Matches(text).Select(static it => new FoundSecret(
            it.Groups["secret"], it.Groups["password"].Success ? "PASSWORD" : "TOKEN"));
        var found = new List<FoundSecret>();
        foreach (var it in byName.Concat(byForm).OrderBy(static it => (it.Start, -it.End)))
        {
            if (MayBeSecret(it.Value) && (found is [] || found[^1].End <= it.Start))
            {
                found.Add(it);
            }
        }
        return found;
    }

    /// <summary>Like <see cref="In"/>, but the whole value is a secret if its name says so.</summary>
    public static List<FoundSecret> InValue(string name, string value) =>
        SecretNames.IsSecret(name) && MayBeSecret(value) ? [new(0, value, Name: null)] : In(value);

    /// <summary>Like <see cref="In"/>, but each secret begins and ends where the shell sees that.</summary>
    public static List<FoundSecret> InShellLine(string line)
    {
        var found = new List<FoundSecret>();
        foreach (var it in In(line).Where(it => found is [] || found[^1].End <= it.Start))
        {
            found.Add(ShellLine.Read(line, it));
        }
        return found;
    }

    /// <summary>Returns the secrets in one of a program's arguments.</summary>
    public static List<FoundSecret> InArgument(IReadOnlyList<string> words, int index)
    {
        var word = words[index];
        if (ShellLine.IsAt(words, index))
        {
            return InShellLine(word);
        }
        if (index > 0 && Flag().Match(words[index - 1]) is { Success: true } flag && word is not ['-', ..])
        {
            var name = flag.Groups["name"].Value;
            if (SecretNames.IsSecret(name) && MayBeSecret(word))
            {
                return [new(0, word, name)];
            }
        }
        var pair = Assignment().Match(word);
        return SecretNames.IsSecret(pair.Groups["name"].Value) && MayBeSecret(pair.Groups["secret"].Value)
            ? [new(pair.Groups["secret"], pair.Groups["name"].Value)]
            : In(word);
    }

    /// <summary>Replaces each secret with <see cref="Mask"/>.</summary>
    public static string Hide(string text) => FoundSecret.Replace(text, In(text), static _ => Mask);

    private static bool MayBeSecret(string value) => !NoSecret().IsMatch(value);

    private static IEnumerable<FoundSecret> AfterNames(string text)
    {
        var isJaas = text.Contains("LoginModule", StringComparison.Ordinal);
        foreach (var start in (IEnumerable<Match>)NameAndSign().Matches(text))
        {
            var name = start.Groups["name"].Value;
            var before = start.Index > 0 ? text[start.Index - 1] : ' ';
            var isSecret = SecretNames.IsSecret(name)
                || (isJaas && name.StartsWith("user_", StringComparison.Ordinal))
                || (before is '?' or '&' && SecretInQuery().IsMatch(text, start.Index));
            if (isSecret && ValueAfter(start, before).Match(text, start.Index + start.Length) is
                { Success: true } value)
            {
                yield return new(value.Groups["secret"], name);
            }
        }
    }

    private static IEnumerable<FoundSecret> InPairs(string text) =>
        from start in NameOfPair().Matches(text)
        let name = start.Groups["name"].Value
        where SecretNames.IsSecret(name)
        let value = ValueAfterColon().Match(text, start.Index + start.Length)
        where value.Success
        select new FoundSecret(value.Groups["secret"], name);

    /// <summary>The signs around a name tell where its value ends.</summary>
    private static Regex ValueAfter(Match start, char before) => start.Groups["sign"].Value switch
    {
        _ when start.Groups["quote"].Success => QuotedValue(),
        "=>" when before == '[' => ValueOfPhp(),
        ">" => ElementValue(),
        ":" => ValueAfterColon(),
        "" when start.Groups["dashes"].Success => WordValue(),
        "" => LiteralOfSql(),
        _ when before is '?' or '&' => QueryValue(),
        _ when start.Groups["name"].Value.ToLowerInvariant() is "password" or "pwd"
            && !start.Groups["dashes"].Success => before == ';' ? InnerSetting() : FirstSetting(),
        _ => WordValue(),
    };

    /// <summary>A name has blanks only in quotes, or as in "API key", and no dot at its end.</summary>
    [GeneratedRegex(
        """
        ((?<=["'])(?<name>\w((?![ ]-)[\w .()-]){1,99})(?<quote>\\?["'](?=[ ]*:|\]?[ ]*=>)\]?)
        | (?<![\w.-])(?<dashes>--?D?)?(?<name>\w[\w.-]{0,98}\w([ ](?i:key)(?=[ ]*[:=]))?)
            ((?<quote>\\?["'](?=[ ]*(:|=>))) | \](?=[ ]=>))?)
        ([ ]*(?<sign>=>|=|:(?!//)|>)[ ]*|[ ]+)
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace,
        MatchMsMax)]
    private static partial Regex NameAndSign();

    /// <summary>
    /// A name that stands beside its value, as in Kubernetes, XML or a tuple. A tuple of two words is rather
    /// a list of names, and a small number is rather a metric.
    /// </summary>
    [GeneratedRegex(
        """
        \b(name\\?["']?[ ]*[:=]|key=)[ ]*\\?["']?(?<name>[\w.-]{2,99})\\?["']?,?\s*
            \\?["']?value\\?["']?[ ]*[:=](?>[ ]*)(?!\\?["'][\d.]{1,5}\\?["'])
        | [(\[]b?["'](?<name>[\w.-]{2,99})["'],[ ]?
            (?=b?(?<mark>["'])(?![a-z_]*\k<mark>).{1,999}?\k<mark>[)\]])
        """,
        AnyCase | RegexOptions.IgnorePatternWhitespace,
        MatchMsMax)]
    private static partial Regex NameOfPair();

    /// <summary>The values of key=order-17 and code=DE are no secrets.</summary>
    [GeneratedRegex(
        @"\G(key=(?![a-z_:.-]*\d{0,12}([\s&""'<#]|$))|code=[\w%.~+/=-]{20})",
        RegexOptions.ExplicitCapture,
        MatchMsMax)]
    private static partial Regex SecretInQuery();

    [GeneratedRegex(@"\G(?!Array\b)(?<secret>\S.*?)(?= \[\w+\] =>|\\n|\r?\n|$)", AnyCase, MatchMsMax)]
    private static partial Regex ValueOfPhp();

    [GeneratedRegex(Quoted, AnyCase, MatchMsMax)]
    private static partial Regex QuotedValue();

    [GeneratedRegex(@"\G'(?<secret>[^'\n]*)'", AnyCase, MatchMsMax)]
    private static partial Regex LiteralOfSql();

    [GeneratedRegex(@"\G(?<secret>[^<\n]+)(</|(?<=\.\.\.)|$)", AnyCase, MatchMsMax)]
    private static partial Regex ElementValue();

    [GeneratedRegex(@"\G(?<secret>[^\s&""'<#]+)", AnyCase, MatchMsMax)]
    private static partial Regex QueryValue();

    [GeneratedRegex(Quoted + @"|\G(?!-)(?<secret>[^\s;""'<]*[^\s;""'<,)])", AnyCase, MatchMsMax)]
    private static partial Regex WordValue();

    /// <summary>In "invalid token: Expired", the word after the colon is no secret.</summary>
    [GeneratedRegex(
        Quoted + @"|\G((bearer|basic|token) )?(?!((?-i:[A-Z]?[a-z]+)|\d{1,5})\)?[.,:]?([\s""']|$))"
            + @"(?!(yes|no)\))(?<secret>[^\s""']*[^\s""',])",
        AnyCase,
        MatchMsMax)]
    private static partial Regex ValueAfterColon();

    /// <summary>In a connection string, a password may have blanks.</summary>
    [GeneratedRegex(Quoted + @"|\G\{(?<secret>[^}\n]+)\}(;|$)|\G(?<secret>[^;""'\n]+)", AnyCase, MatchMsMax)]
    private static partial Regex InnerSetting();

    [GeneratedRegex(
        Quoted + @"|\G(?<secret>[^;=""'\n]+);[\w ]+=|\G(?<secret>[^\s;""'<]*[^\s;""'<,)])", AnyCase,
        MatchMsMax)]
    private static partial Regex FirstSetting();

    [GeneratedRegex(
        $$"""
        ://[^/\s:@"']*:(?<password>(?<secret>[^/\s"]+|(?!\d*/)[^\s"@]+))@
        | ://[^/\s:@"']*:(?!\d+\.\.\.)(?<password>(?<secret>[^/\s"@]+))\.\.\.
        | ://(?=[a-z]*\d)(?<secret>\w{12,})@
        | :oracle:\w+:[\w$]+/(?<password>(?<secret>[^\s@]+))@
        | (?<=\w):(?<password>(?<secret>[^\s"':]+))@(tcp|unix)\(
        | (\s(-u|--user)[\s=]["'][\w.@-]+: | {{PasswordFlag}}["']) (?<password>(?<secret>[^\n"']+))
        | (\s(-u|--user)[\s=][\w.@-]+:(?!\d+\b) | {{PasswordFlag}}) (?<password>(?<secret>[^\s"';&|<>()]+))
        | \bidentified\sby\s'(?<password>(?<secret>[^'\n]+))
        | \b(bearer|basic)\s(?!(?-i:[A-Z]?[a-z]+)\b)(?<secret>[\w.~+/=-]{8,})
        | (/services/(?-i:T\w+/B\w+)/|/api/webhooks/\d+/|/bot\d{6,}:)(?<secret>[\w-]+)
        | PRIVATE\sKEY-----(?<!END[A-Z ]*-----)(\s|\\[rn])*(?<secret>[\w+/=]([\w+/=\s\\]*[\w+/=])?)
        | \b(?<secret>(?-i:eyJ[\w-]{8,}\.eyJ[\w.-]+
            | (gh[pousr]_|github_pat_|glpat-|AIza|xox[abpr]-|[sr]k_(live|test)_|sk-(proj|ant)-)[\w-]{12,}))
        """,
        AnyCase | RegexOptions.IgnorePatternWhitespace,
        MatchMsMax)]
    private static partial Regex Form();

    /// <summary>Nothing, a switch, a path, a variable, a placeholder, or what is hidden already.</summary>
    [GeneratedRegex(
        """
        ^(\s*|(?i:true|false|null|none|yes|no|required)|[.~]?(/[a-z0-9._-]+)+|\$([A-Z_0-9]+|[({].*)|%\w+%
        |\{[a-z][\w.-]*\}(/.*)?|\*+|\.\.\.|((?i:bearer|basic)\s)?hidden\d{4,}(\.\.\.)?)$
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace,
        MatchMsMax)]
    private static partial Regex NoSecret();

    [GeneratedRegex(@"^--?(?<name>\w[\w.-]*)$", AnyCase, MatchMsMax)]
    private static partial Regex Flag();

    [GeneratedRegex(
        @"^(?-i:--?D?)?(?<name>\w[\w.:-]*)=(?<secret>.*)$", AnyCase | RegexOptions.Singleline, MatchMsMax)]
    private static partial Regex Assignment();
}
