using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>
/// Loads TLS and SASL for Testbed's client from the settings of Kafka's Java client: security.protocol, ssl.*
/// and sasl.*. Disposing it stops the renewal of OAuth tokens.
/// </summary>
public sealed class ClientSecurity : IDisposable
{
    private Refreshed<string>? _token;

    /// <summary>
    /// Reads the files that the settings name, and requests the first token for OAUTHBEARER.
    /// </summary>
    /// <exception cref="SecuritySettingException">
    /// A setting, a file or the OAuth provider cannot be used.
    /// </exception>
    public ClientSecurity(IReadOnlyDictionary<string, string> settings)
    {
        var source = SecuritySource.WithDefaults(settings.GetValueOrDefault);
        var protocol = SecurityProtocols.Parse(source["security.protocol"] ?? "PLAINTEXT")
            ?? throw new SecuritySettingException(
                $"security.protocol={source["security.protocol"]}: allowed are {SecurityProtocols.Names}");
        Connections = new ConnectionSecurity
        {
            Tls = protocol.UsesTls() ? new TlsLayer(source, isServer: false) : null,
            Sasl = protocol.UsesSasl() ? Credentials(source) : null,
        };
    }

    /// <summary>The value for <see cref="ConnectionOptions.Security"/>.</summary>
    public ConnectionSecurity Connections { get; }

    public void Dispose() => _token?.Dispose();

    private SaslCredentials Credentials(SecuritySource settings)
    {
        var mechanism = settings["sasl.mechanism"]?.ToUpperInvariant() ?? "GSSAPI";
        var jaas = settings[ListenerSecurity.Jaas] is not { } text ? null
            : JaasEntry.Parse(text)
                ?? throw new SecuritySettingException($"sasl.jaas.config is malformed; {JaasEntry.Syntax}");
        if (mechanism == SaslCredentials.BearerName)
        {
            // A failed renewal shows as a failed login once the token has expired.
            var token = _token = TokenSource.Open(settings, jaas, static _ => { });
            return SaslCredentials.Bearer(() => token.Value, jaas);
        }
        if (!SaslCredentials.IsSupported(mechanism))
        {
            throw new SecuritySettingException(
                $"sasl.mechanism={mechanism}: supported are {SaslCredentials.Supported}");
        }
        return jaas?.Credentials(mechanism) ?? throw new SecuritySettingException(
            $"sasl.jaas.config needs a username and a password; {JaasEntry.Syntax}");
    }
}
