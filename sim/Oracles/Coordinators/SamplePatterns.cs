using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The regular expressions that careless clients send, with their matches. They match only the names
/// "churn-0" and "churn-1", so the models need no regular expressions of their own.
/// </summary>
internal static class SamplePatterns
{
    public static ImmutableArray<string> Names { get; } = ["churn-0", "churn-1"];

    public static ImmutableArray<string> Invalid { get; } =
    [
        "churn-(", "churn-)", "churn-[0", "*churn", "churn**", "churn-[1-0]", @"churn\", @"(c)hurn\1",
        "churn{2,1}", "churn{1001}", "(?=churn)", "(?P<>churn)", "[[:churn:]]", @"\p{Churn}", @"\xZZ",
        "(c{1000}){1000}",
    ];

    private static ImmutableArray<string> OfBoth { get; } =
    [
        "churn.*", @"churn-\d", "churn-(0|1)", "(?i)CHURN-[0-9]+", @"^churn\b.+?$", @"\Achurn\W\w{1,}\z",
        "ch[[:lower:]]{2,4}-[[:^alpha:]]", @"(?P<name>chur)\pL\PL\p{Nd}", @"(?s:churn\-)[\d\s]x?",
    ];

    private static ImmutableArray<string> OfFirst { get; } =
        ["churn-0", "churn-[^1-9]", @"\Qchurn-\E\x30", @"(?:churn){1}-\060|", @"c\Bhurn[-_]\x{30}\n*"];

    private static ImmutableArray<string> OfSecond { get; } =
        [".*urn-1", "(?i:[C]HURN)-0*1", @"churn\D[]1]", @"(?<name>churn)\S0{0}1"];

    private static ImmutableArray<string> OfNone { get; } =
        ["churn", "urn-.", "CHURN-.", "(?i)c(?-i)HURN-.", @"churn-\d{2}", @"chur\bn-.", "churn-{,}."];

    public static ImmutableArray<string> Valid { get; } = [.. OfBoth, .. OfFirst, .. OfSecond, .. OfNone];

    public static bool IsMatch(string pattern, string name) => Names.Contains(name)
        && (OfBoth.Contains(pattern) || (name == Names[0] ? OfFirst : OfSecond).Contains(pattern));
}
