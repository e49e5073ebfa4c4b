using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Interop;

/// <summary>The settings with which a client connects. The scripts get this record as JSON.</summary>
internal sealed record Login(string Name, string Bootstrap, string Protocol, string Truststore)
{
    /// <summary>The end of every password, which no log may contain.</summary>
    public const string Secret = "-s3cr3t";

    public const string Bearer = "OAUTHBEARER";

    private const string Modules = "org.apache.kafka.common.security.";
    private const string Handler = Modules + "oauthbearer.OAuthBearerLoginCallbackHandler";

    public string? Mechanism { get; init; }

    public string User { get; init; } = "alice";

    public string Password { get => field ?? PasswordOf(User); init; }

    /// <summary>A PEM file with the client's key and certificates.</summary>
    public string? Keystore { get; init; }

    /// <summary>Null for a token without a signature.</summary>
    public string? TokenUrl { get; init; }

    /// <summary>A bearer token, for the clients that cannot request one.</summary>
    public string? Token { get; init; }

    /// <summary>The error that the login must end with.</summary>
    public Refusal Refusal { get; init; }

    /// <summary>The settings of librdkafka, without those that get a token.</summary>
    public Dictionary<string, string> Librdkafka => Given(
        ("bootstrap.servers", Bootstrap),
        ("security.protocol", Protocol),
        ("ssl.ca.location", Truststore),
        ("ssl.certificate.location", Keystore),
        ("ssl.key.location", Keystore),
        ("sasl.mechanism", Mechanism),
        ("sasl.username", Mechanism is null or Bearer ? null : User),
        ("sasl.password", Mechanism is null or Bearer ? null : Password));

    public static string PasswordOf(string user) => user + Secret;

    public static string BearerMessage(string token) => $"n,,\u0001auth=Bearer {token}\u0001\u0001";

    /// <summary>Returns a sasl.jaas.config for the mechanism.</summary>
    public static string Jaas(string mechanism, string options) => Modules + mechanism switch
    {
        "PLAIN" => "plain.PlainLoginModule",
        Bearer => "oauthbearer.OAuthBearerLoginModule",
        _ => "scram.ScramLoginModule",
    } + $" required {options};";

    /// <summary>Returns the lines of a properties file for Kafka's Java client and for `testbed`.</summary>
    public IEnumerable<string> Properties() => Given(
        ("bootstrap.servers", Bootstrap),
        ("security.protocol", Protocol),
        ("ssl.truststore.type", "PEM"),
        ("ssl.truststore.location", Truststore),
        ("ssl.keystore.type", Keystore is null ? null : "PEM"),
        ("ssl.keystore.location", Keystore),
        ("sasl.mechanism", Mechanism),
        ("sasl.jaas.config", Mechanism is null ? null : Jaas(Mechanism, JaasOptions())),
        ("sasl.oauthbearer.token.endpoint.url", Mechanism == Bearer ? TokenUrl : null),
        ("sasl.login.callback.handler.class", Mechanism == Bearer && TokenUrl is not null ? Handler : null))
        .Select(static one => $"{one.Key}={one.Value}");

    private string JaasOptions() =>
        Mechanism != Bearer ? $"username=\"{User}\" password=\"{Password}\""
        : TokenUrl is null ? $"unsecuredLoginStringClaim_sub=\"{User}\""
        : $"clientId=\"{User}\" clientSecret=\"{Password}\"";

    private static Dictionary<string, string> Given(params (string Name, string? Value)[] settings) =>
        settings.Where(static one => one.Value is not null)
            .ToDictionary(static one => one.Name, static one => one.Value!, StringComparer.Ordinal);
}

/// <summary>The step at which a client is turned away.</summary>
internal enum Refusal
{
    None,
    Tls,
    Sasl,
    Permission,
}
