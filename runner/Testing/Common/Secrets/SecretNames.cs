using System.Text.RegularExpressions;

namespace Testbed.Testing.Common;

/// <summary>Tells from the name of a variable, flag, header or field whether its value is a secret.</summary>
internal static partial class SecretNames
{
    /// <summary>A pattern for the words that make a name suspect.</summary>
    public const string Words = "(passw|pwd|passphrase|secret(?!ar)|token(?!s|iz)|signature|credential"
        + "|assertion|(api|access|private|account|license|signing|master|encryption|store|subscription"
        + "|auth|functions?|admin|ingest|webhook)[-_. ]?key|user[-_.]?info|hmac)";

    private const RegexOptions AnyCase =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>True for DB_PASS and clientSecret, but not for PASSWORD_FILE or token.url.</summary>
    public static bool IsSecret(string name) => Suspect().IsMatch(name) && !AboutSecret().IsMatch(name);

    [GeneratedRegex(
        Words + "|authorization|cookie|honeycomb-team|(^|[-_. ])app(lication)?[-_. ]key$"
            + "|(^|[-_.]|db)(pass|pw|auth|sig)$|(?-i:[a-z](Pass|Auth))$",
        AnyCase,
        SecretForms.MatchMsMax)]
    private static partial Regex Suspect();

    [GeneratedRegex(
        "([-_. ]|(?-i:(?<=[a-z])(?=[A-Z])))(url|uri|endpoint|file|path|dir|location|type|count|ms|seconds"
            + "|minutes|ttl|timeout|name|(?<!secret.?)id|source|provider|class|method|mechanism|enabled?"
            + "|expiry|at|length|version|algorithm|topic|issuer|audience|scope)$"
            + "|(page|continuation)[-_. ]?token$",
        AnyCase,
        SecretForms.MatchMsMax)]
    private static partial Regex AboutSecret();
}
