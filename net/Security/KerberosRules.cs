using System;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Net;

/// <summary>
/// Maps a Kerberos principal to a user by sasl.kerberos.principal.to.local.rules. The first match wins.
/// <code>
///   DEFAULT                                   the first part of a principal of the default realm
///   RULE:[PARTS:FORMAT](MATCH)s/FROM/TO/g/L   in FORMAT, $0 is the realm, and $1 and $2 are the parts
/// </code>
/// </summary>
internal sealed class KerberosRules
{
    public const string Name = "sasl.kerberos.principal.to.local.rules";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly Regex Syntax = new(
        @"\ARULE:\[(?<parts>[0-9]{1,9}):(?<format>[^\]]*)\](\((?<match>[^)]*)\))?"
            + @"(s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<case>[LU]?)\z",
        RegexOptions.ExplicitCapture,
        MatchTimeout);

    private static readonly Regex Part = new(@"\$[0-9]{0,9}", RegexOptions.None, MatchTimeout);

    // A rule gets the realm and the parts. It returns null if it does not match.
    private readonly Func<string[], string?>[] _rules;

    /// <exception cref="SecuritySettingException">A rule is malformed or cannot be translated.</exception>
    public KerberosRules(string[] rules, string defaultRealm) => _rules = Array.ConvertAll(rules, text =>
    {
        try
        {
            return text == "DEFAULT" ? parts => parts[0] == defaultRealm ? parts[1] : null : Parse(text);
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            throw new SecuritySettingException($"{Name} has {text}: {error.Message}");
        }
    });

    /// <summary>Returns null if Kafka would refuse the principal, or might choose another user.</summary>
    public string? Apply(string principal)
    {
        if (principal.Split('@') is not [var name, var realm] || realm.Contains('/')
            || name.Split('/') is not { Length: 1 or 2 } parts || !JavaPattern.CanMatch(principal))
        {
            return null;
        }
        var user = _rules.Select(rule => rule([realm, .. parts])).FirstOrDefault(static it => it is not null);
        return user.AsSpan().ContainsAny('/', '@') ? null : user;
    }

    private static Func<string[], string?> Parse(string text)
    {
        if (Syntax.Match(text) is not { Success: true, Groups: var rule })
        {
            throw new FormatException("write rules such as RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//L,DEFAULT");
        }
        var (count, format) = (Number(rule["parts"].Value), rule["format"].Value);
        if (Part.Matches(format).Any(it => it.Length == 1 || Number(it.Value[1..]) > count))
        {
            throw new FormatException($"its format may use only $0 to ${count}");
        }
        var match = rule["match"].Success ? new JavaPattern(rule["match"].Value) : null;
        var from = rule["from"].Success ? new JavaPattern(rule["from"].Value) : null;
        var to = from?.Replacement(rule["to"].Value, keepsMissingGroups: false);
        return parts =>
        {
            var name =
                parts.Length == count + 1 ? Part.Replace(format, it => parts[Number(it.Value[1..])]) : null;
            if (name is null || match?.Whole.IsMatch(name) == false)
            {
                return null;
            }
            name = from?.Anywhere.Replace(name, to!, rule["all"].Success ? -1 : 1) ?? name;
            return PrincipalRules.InCase(name, rule["case"].Value);
        };
    }

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);
}
