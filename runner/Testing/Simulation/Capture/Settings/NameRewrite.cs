using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A regular expression with a replacement in Java's syntax.</summary>
internal sealed class NameRewrite
{
    private static readonly Regex Reference =
        Regexes.Of(@"\$(?:(?<group>\d)|\{(?<group>[^}]*)\})|\\(?<plain>.)");

    private readonly Regex _whole;
    private readonly Regex _part;
    private readonly string _replacement;

    /// <summary>Reads the settings "regex" and "replacement", which may have defaults.</summary>
    public NameRewrite(ConnectSettings settings, (string? Pattern, string? Replacement) usual = default)
    {
        var pattern = settings.Text("regex") ?? usual.Pattern ?? throw settings.Missing("regex");
        (_whole, _part) = (settings.Pattern("regex", pattern), Regexes.Of(pattern));
        _replacement =
            settings.Raw("replacement") ?? usual.Replacement ?? throw settings.Missing("replacement");
        var known = _part.GetGroupNumbers().Select(static one => $"{one}").Concat(_part.GetGroupNames());
        var used = Reference.Matches(_replacement).Select(static one => one.Groups["group"].Value);
        if (used.Except([.. known, ""]).FirstOrDefault() is { } group)
        {
            throw settings.Refusal("replacement", $"The expression {pattern} has no group {group}.");
        }
    }

    /// <summary>Returns null unless the whole name matches.</summary>
    public string? TryApply(string name) => _whole.IsMatch(name) ? _part.Replace(name, Fill, 1) : null;

    private string Fill(Match all) => Reference.Replace(_replacement, one => one.Groups["group"].Value switch
    {
        "" => one.Groups["plain"].Value,
        [>= '0' and <= '9' and var digit] => all.Groups[digit - '0'].Value,
        var name => all.Groups[name].Value,
    });
}
