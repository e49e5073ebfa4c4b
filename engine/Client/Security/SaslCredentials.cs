using System;
using System.Linq;

namespace Testbed.Client;

/// <summary>
/// The SASL mechanism and the secret with which a client logs in. It is not a record, so that printing it
/// shows no secret.
/// </summary>
public sealed class SaslCredentials
{
    public const string PlainName = "PLAIN";
    public const string BearerName = "OAUTHBEARER";
    public const string Supported = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER";
    internal const string KerberosName = "GSSAPI";
    internal const string AllNames = $"{KerberosName}, {Supported}";

    private readonly Func<string?> _secret;
    private Salting? _salting;    // the last result, which is expensive on purpose

    private SaslCredentials(string mechanism, string user, Func<string?> secret) =>
        (Mechanism, User, _secret) = (mechanism, user, secret);

    /// <summary>The value of sasl.mechanism.</summary>
    public string Mechanism { get; }

    public string User { get; }

    internal bool IsDelegationToken { get; private init; }

    /// <summary>Null unless the mechanism is GSSAPI.</summary>
    internal TicketSource? Tickets { get; private init; }

    /// <summary>The fields that follow a bearer token, each with its separator (KIP-342).</summary>
    internal string Extensions { get; private init; } = "";

    /// <summary>The password or bearer token; null if no token is available at the moment.</summary>
    internal string? Secret => _secret();

    public static bool IsSupported(string mechanism) =>
        mechanism is PlainName or BearerName or KerberosName || ScramMechanism.Find(mechanism) is not null;

    public static SaslCredentials Plain(string user, string password) => new(PlainName, user, () => password);

    public static SaslCredentials Scram(ScramMechanism mechanism, string user, string password) =>
        new(mechanism.Name, user, () => password);

    /// <summary>Logs in as the owner of a delegation token (KIP-48). The HMAC is in base64.</summary>
    public static SaslCredentials DelegationToken(ScramMechanism mechanism, string tokenId, string hmac) =>
        new(mechanism.Name, tokenId, () => hmac) { IsDelegationToken = true };

    /// <param name="token">
    /// Called on the shard for each login, and must not block. Returns the current token, or null.
    /// </param>
    public static SaslCredentials Bearer(Func<string?> token) => new(BearerName, "", token);

    internal static SaslCredentials Bearer(Func<string?> token, JaasEntry? jaas) => new(BearerName, "", token)
    {
        Extensions = string.Concat(
            jaas?.Extensions.Select(static it => $"{it.Name}={it.Value}\u0001") ?? []),
    };

    internal static SaslCredentials Kerberos(TicketSource tickets) =>
        new(KerberosName, "", static () => null) { Tickets = tickets };

    internal byte[] SaltedPassword(ScramMechanism mechanism, byte[] salt, int iterations)
    {
        var last = _salting;
        if (last is null || last.Iterations != iterations || !last.Salt.AsSpan().SequenceEqual(salt))
        {
            _salting = last = new Salting(salt, iterations, mechanism.Salt(Secret!, salt, iterations));
        }
        return last.Result;
    }

    private sealed record Salting(byte[] Salt, int Iterations, byte[] Result);
}
