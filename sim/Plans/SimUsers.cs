using System.Collections.Immutable;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>The users of a plan with security, and the passwords that follow from their names.</summary>
internal static class SimUsers
{
    public const string Node = "node";

    /// <summary>The user of plain producers and consumers, who may get a low quota.</summary>
    public const string App = "app";

    /// <summary>The user of all other clients except tenants.</summary>
    public const string Admin = "admin";

    public static ImmutableArray<string> SuperUsers { get; } = [Node, App, Admin];

    /// <summary>delegation.token.secret.key.</summary>
    public static string TokenKey { get; } = Password("tokens");

    /// <summary>Returns the password of a delegation token.</summary>
    public static byte[] HmacOf(string tokenId) =>
        ScramMechanism.Sha512.Sign(Encoding.UTF8.GetBytes(TokenKey), tokenId);

    public static string Principal(string user) => $"User:{user}";

    /// <summary>Only SCRAM passwords change. The other mechanisms accept generation 0.</summary>
    public static string Password(string user, int generation = 0) =>
        $"secret-{StableHash.Finish(StableHash.Add(StableHash.Add(StableHash.Seed, user), generation)):x}";

    public static string Token(string user, int generation = 0) => $"{user}.{Password(user, generation)}";

    public static SaslCredentials Credentials(LoginMechanism mechanism, string user, int generation = 0) =>
        ScramOf(mechanism) is { } scram ? SaslCredentials.Scram(scram, user, Password(user, generation))
        : mechanism == LoginMechanism.Plain ? SaslCredentials.Plain(user, Password(user, generation))
        : mechanism == LoginMechanism.Kerberos
            ? SaslCredentials.Kerberos(SimKdc.TicketsOf(user, isValid: generation == 0))
        : SaslCredentials.Bearer(() => Token(user, generation));

    /// <summary>Returns null for the mechanisms other than SCRAM.</summary>
    public static ScramMechanism? ScramOf(LoginMechanism mechanism) => mechanism switch
    {
        LoginMechanism.ScramSha256 => ScramMechanism.Sha256,
        LoginMechanism.ScramSha512 => ScramMechanism.Sha512,
        _ => null,
    };
}
