using System;
using System.Collections.Generic;
using System.Formats.Asn1;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Testbed.Net;

/// <summary>
/// Maps the subject of a client certificate to a user name by ssl.principal.mapping.rules (KIP-371). A rule
/// is DEFAULT, or RULE:pattern/replacement/ with an optional L or U for the case. The first match wins.
/// </summary>
internal sealed class PrincipalRules
{
    private const string Setting = "ssl.principal.mapping.rules";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly Regex Syntax = new(
        @"\G\s*(DEFAULT|RULE:(?<from>(\\.|[^\\/])*)/(?<to>(\\.|[^\\/])*)/(?<case>[LU]?))\s*(,\s*|$)",
        RegexOptions.ExplicitCapture,
        MatchTimeout);
    private static readonly Regex Special = new(@"[,=+<>#;""\\]|^ | $", RegexOptions.None, MatchTimeout);
    private static readonly Regex Escape = new(@"\\(?<letter>.)", RegexOptions.None, MatchTimeout);
    private static readonly Regex PatternPart =
        new(@"\\p\{(?<class>\w+)\}|\\.|\[|\]", RegexOptions.None, MatchTimeout);

    private readonly List<(Regex From, string To, string Case)> _rules = [];

    public PrincipalRules(SecuritySource settings)
    {
        var text = settings[Setting] ?? "DEFAULT";
        var rules = Syntax.Matches(text);
        if (rules.Sum(static rule => rule.Length) != text.Length)
        {
            throw new SecuritySettingException(
                $"{Setting}={text}: write rules such as RULE:^CN=(.*?),.*$/$1/L,DEFAULT");
        }
        try
        {
            _rules.AddRange(rules.Select(static rule => RuleOf(rule.Groups)));
        }
        catch (ArgumentException error)
        {
            throw new SecuritySettingException($"{Setting}: {error.Message}");
        }
    }

    /// <summary>Returns a name as Java prints it (RFC 2253), such as CN=alice,OU=Sales,O=Example.</summary>
    public static string Format(X500DistinguishedName name)
    {
        var parts = new List<string>();
        for (var all = new AsnReader(name.RawData, AsnEncodingRules.BER).ReadSequence(); all.HasData;)
        {
            var attributes = new List<string>();
            for (var set = all.ReadSetOf(skipSortOrderValidation: true); set.HasData;)
            {
                attributes.Add(Format(set.ReadSequence()));
            }
            parts.Insert(0, string.Join('+', attributes));
        }
        return string.Join(',', parts);
    }

    /// <summary>Returns the user name; null if no rule matches.</summary>
    public string? Apply(string subject) => _rules
        .Select(rule => rule.From.Match(subject) is not { Success: true } match ? null : rule.Case switch
        {
            "L" => match.Result(rule.To).ToLowerInvariant(),
            "U" => match.Result(rule.To).ToUpperInvariant(),
            _ => match.Result(rule.To),
        })
        .FirstOrDefault(static user => user is not null);

    private static (Regex From, string To, string Case) RuleOf(GroupCollection parts) => parts["from"].Success
        ? (Whole(parts["from"].Value), Replacement(parts["to"].Value), parts["case"].Value)
        : (Whole("(?s).*"), "$0", "");

    private static Regex Whole(string pattern) =>
        new($@"\A(?:{WithoutPosixClasses(pattern)})\z", RegexOptions.None, MatchTimeout);

    /// <summary>Rewrites Java's classes such as \p{Alnum}, which .NET lacks, as ranges.</summary>
    private static string WithoutPosixClasses(string pattern)
    {
        var isInSet = false;
        return PatternPart.Replace(pattern, part =>
        {
            isInSet = part.Value == "[" || (isInSet && part.Value != "]");
            var ranges = part.Groups["class"].Value switch
            {
                "Lower" => "a-z",
                "Upper" => "A-Z",
                "Alpha" => "a-zA-Z",
                "Digit" => "0-9",
                "Alnum" => "a-zA-Z0-9",
                "XDigit" => "0-9a-fA-F",
                "Punct" => @"!-/:-@\x5B-`{-~",
                "Graph" => "!-~",
                "Print" => " -~",
                "Blank" => @" \t",
                "Space" => @" \t-\r",
                "ASCII" => @"\x00-\x7F",
                _ => null,
            };
            return ranges is null ? part.Value : isInSet ? ranges : $"[{ranges}]";
        });
    }

    /// <summary>
    /// Java escapes a replacement's characters by a backslash, and .NET only the dollar, by doubling.
    /// </summary>
    private static string Replacement(string text) =>
        Escape.Replace(text, static escape => escape.Value == @"\$" ? "$$" : escape.Value[1..]);

    private static string Format(AsnReader attribute)
    {
        var id = attribute.ReadObjectIdentifier();
        var keyword = id switch
        {
            "2.5.4.3" => "CN",
            "2.5.4.6" => "C",
            "2.5.4.7" => "L",
            "2.5.4.8" => "ST",
            "2.5.4.9" => "STREET",
            "2.5.4.10" => "O",
            "2.5.4.11" => "OU",
            "0.9.2342.19200300.100.1.1" => "UID",
            "0.9.2342.19200300.100.1.25" => "DC",
            _ => null,
        };
        var type = (UniversalTagNumber)attribute.PeekTag().TagValue;
        var isText = type is UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString
            or UniversalTagNumber.IA5String or UniversalTagNumber.T61String or UniversalTagNumber.BMPString;
        return keyword is not null && isText
            ? $"{keyword}={Special.Replace(attribute.ReadCharacterString(type), @"\$0")}"
            : $"{keyword ?? id}=#{Convert.ToHexStringLower(attribute.ReadEncodedValue().Span)}";
    }
}
