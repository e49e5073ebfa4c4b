using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;

namespace Testbed.Node.Settings;

/// <summary>
/// The security protocol of one listener name, and its TLS and SASL settings. They apply to the connections
/// that the listener accepts, and to those that the node opens to this listener of other nodes.
/// </summary>
public sealed class ListenerSecurity(string name, SecurityProtocol protocol, SettingValues values)
{
    public const string Prefix = "listener.name.";
    public const string Jaas = "sasl.jaas.config";
    public const string ClientAuth = "ssl.client.auth";
    internal const string KeySet = "sasl.oauthbearer.jwks.endpoint.url";

    /// <summary>Responses and metadata records carry a principal in a string of at most 32 KiB.</summary>
    private const int UserMaxLength = 4_096;

    /// <summary>The listener's name in upper case.</summary>
    public string Name => name;

    public SecurityProtocol Protocol => protocol;

    /// <summary>False for a controller listener that this node only connects to.</summary>
    public bool IsServed { get; init; }

    /// <summary>
    /// The SASL mechanism with which this node logs in at other nodes; null if it does not.
    /// </summary>
    public string? LoginMechanism { get; internal set; }

    /// <summary>The mechanisms that the listener offers. GSSAPI needs its JAAS entry.</summary>
    public IReadOnlyList<string> Mechanisms => field ??=
    [
        .. SettingValues.Split(Text("sasl.enabled.mechanisms"))
            .Select(static one => one.ToUpperInvariant())
            .Where(one => one != SaslCredentials.KerberosName || HasKerberosEntry),
    ];

    internal bool HasKerberosEntry => JaasOf(SaslCredentials.KerberosName) is { IsOfKerberos: true };

    internal bool OffersOnlyKerberos => protocol.UsesSasl() && Mechanisms is [SaslCredentials.KerberosName];

    /// <summary>True if OAUTHBEARER is offered without keys, so that a login proves nothing.</summary>
    internal bool AcceptsUnsignedTokens =>
        protocol.UsesSasl() && Mechanisms.Contains(SaslCredentials.BearerName)
        && string.IsNullOrEmpty(Text(SaslCredentials.BearerName, KeySet));

    /// <summary>Returns listener.name.NAME.SETTING, in the lower case that Kafka expects.</summary>
    public string Own(string setting) => $"{Prefix}{name.ToLowerInvariant()}.{setting}";

    /// <summary>Returns listener.name.NAME.MECHANISM.SETTING.</summary>
    public string Own(string mechanism, string setting) => Own($"{mechanism.ToLowerInvariant()}.{setting}");

    /// <summary>Returns the value with the listener's prefix; null if there is none.</summary>
    public string? OwnText(string setting) => values.Given.GetValueOrDefault(Own(setting))?.Trim();

    /// <summary>
    /// Returns the value with the listener's prefix, or else the node's value or the default. With SASL, only
    /// the listener's own ssl.client.auth counts (KIP-684).
    /// </summary>
    public string? Text(string setting) =>
        OwnText(setting) ?? (Inherits(setting) ? values.Text(setting) : null);

    /// <summary>Like <see cref="Text(string)"/>, but prefers the value with the mechanism's prefix.</summary>
    public string? Text(string mechanism, string setting) =>
        values.Given.GetValueOrDefault(Own(mechanism, setting))?.Trim() ?? Text(setting);

    /// <summary>Returns the mechanism's sasl.jaas.config; null if it is missing or malformed.</summary>
    public JaasEntry? JaasOf(string mechanism) =>
        Text(mechanism, Jaas) is { } text ? JaasEntry.Parse(text) : null;

    /// <summary>Returns why a peer cannot log in under this name, or null.</summary>
    internal static string? UserProblem(string user) => user.Length > UserMaxLength
        ? $"the user name has {user.Length} characters, and the limit is {UserMaxLength}"
        : null;

    /// <summary>Like <see cref="Text(string)"/>, but a dynamic value replaces one of the same name.</summary>
    internal string? CurrentText(string setting, IReadOnlyDictionary<string, string> dynamic) =>
        dynamic.GetValueOrDefault(Own(setting)) ?? OwnText(setting)
        ?? (Inherits(setting) ? dynamic.GetValueOrDefault(setting) ?? values.Text(setting) : null);

    private bool Inherits(string setting) => setting != ClientAuth || !protocol.UsesSasl();
}

/// <summary>Recognizes listener.name.NAME.SETTING and listener.name.NAME.MECHANISM.SETTING.</summary>
internal static class ListenerPrefix
{
    /// <summary>Returns the setting without its prefix, or the name itself if it has none.</summary>
    public static string Remove(string name) =>
        name.StartsWith("listener.name.", StringComparison.Ordinal) ? WithoutPrefix(name) : name;

    private static string WithoutPrefix(string name) => name.Split('.') switch
    {
        ["listener", "name", _, "plain" or "oauthbearer" or "gssapi", .. var rest] => string.Join('.', rest),
        ["listener", "name", _, "scram-sha-256" or "scram-sha-512", .. var rest] => string.Join('.', rest),
        ["listener", "name", _, .. var rest] => string.Join('.', rest),
        _ => name,
    };
}
