using System;
using System.Formats.Asn1;
using System.Linq;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Testbed.Net;

/// <summary>
/// One immutable version of the TLS settings of a listener or a client, with its loaded certificates.
/// </summary>
internal sealed class TlsSettings
{
    private const X509ChainStatusFlags WithoutRoot =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private readonly X509Certificate2Collection? _trusted;
    private readonly SslProtocols _protocols;
    private readonly CipherSuitesPolicy? _ciphers;
    private readonly PrincipalRules _rules;
    private readonly string _clientAuth;
    private readonly bool _checksHostName;

    /// <exception cref="SecuritySettingException">A setting or a file cannot be used.</exception>
    public TlsSettings(SecuritySource settings)
    {
        (Identity, _trusted, _rules) =
            (KeyStores.Identity(settings), KeyStores.Trusted(settings), new(settings));
        _clientAuth = settings["ssl.client.auth"]?.ToLowerInvariant() ?? "none";
        if (_clientAuth is not ("none" or "requested" or "required"))
        {
            throw new SecuritySettingException(
                $"ssl.client.auth={_clientAuth}: allowed are none, requested and required");
        }
        _checksHostName = settings["ssl.endpoint.identification.algorithm"] is not (null or "none");
        var protocols = settings.List("ssl.enabled.protocols");
        _protocols = (protocols.Contains("TLSv1.2") ? SslProtocols.Tls12 : SslProtocols.None)
            | (protocols.Contains("TLSv1.3") ? SslProtocols.Tls13 : SslProtocols.None);
        if (_protocols == SslProtocols.None && protocols.Length > 0)
        {
            throw new SecuritySettingException(
                "ssl.enabled.protocols must have TLSv1.2 or TLSv1.3; older ones are not offered");
        }
        if (settings.List("ssl.cipher.suites") is [_, ..] suites && !OperatingSystem.IsWindows()
            && !OperatingSystem.IsAndroid())
        {
            _ciphers = new CipherSuitesPolicy(
                suites.Select(static name => Enum.TryParse<TlsCipherSuite>(name, out var suite)
                ? suite
                : throw new SecuritySettingException($"ssl.cipher.suites has {name}; use names such as "
                    + "TLS_AES_128_GCM_SHA256")));
        }
    }

    /// <summary>The own certificate; null for a client without a keystore.</summary>
    public SslStreamCertificateContext? Identity { get; }

    public SslServerAuthenticationOptions ForServer(TlsPeer peer) => new()
    {
        ServerCertificateContext = Identity,
        EnabledSslProtocols = _protocols,
        CipherSuitesPolicy = _ciphers,
        AllowRenegotiation = false,
        ClientCertificateRequired = _clientAuth != "none",
        CertificateChainPolicy = ChainPolicy(),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            (peer.Problem = CheckClient(certificate as X509Certificate2, chain, peer)) is null,
    };

    public SslClientAuthenticationOptions ForClient(string host, TlsPeer peer) => new()
    {
        TargetHost = host,
        ClientCertificateContext = Identity,
        EnabledSslProtocols = _protocols,
        CipherSuitesPolicy = _ciphers,
        AllowRenegotiation = false,
        CertificateChainPolicy = ChainPolicy(),
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            (peer.Problem = CheckServer(certificate as X509Certificate2, chain, host, errors)) is null,
    };

    /// <summary>
    /// Nothing is downloaded, because a peer must not make the shard's thread wait for a URL.
    /// </summary>
    private X509ChainPolicy ChainPolicy()
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            TrustMode = _trusted is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
        };
        policy.CustomTrustStore.AddRange(_trusted ?? []);
        return policy;
    }

    private string? CheckServer(
        X509Certificate2? certificate, X509Chain? chain, string host, SslPolicyErrors errors) =>
        certificate is null ? "the server has no certificate"
        : CheckChain(certificate, chain!)
            ?? (_checksHostName && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? $"the certificate of {certificate.Subject} does not name {host}; connect by one of its names, "
                + "or add this one to its subject alternative names"
            : null);

    private string? CheckClient(X509Certificate2? certificate, X509Chain? chain, TlsPeer peer)
    {
        if (certificate is null)
        {
            return _clientAuth == "required"
                ? "the client has no certificate, but ssl.client.auth=required"
                : null;
        }
        try
        {
            return CheckChain(certificate, chain!)
                ?? ((peer.Name = _rules.Apply(PrincipalRules.Format(certificate.SubjectName))) is null
                    ? $"none of ssl.principal.mapping.rules matches {certificate.Subject}"
                    : null);
        }
        catch (Exception error) when (error is AsnContentException or ArgumentException
            or RegexMatchTimeoutException)
        {
            return "the subject of the client's certificate cannot be read";
        }
    }

    /// <summary>
    /// As in Java, any certificate of the truststore ends a chain, even if it is not a root.
    /// </summary>
    private string? CheckChain(X509Certificate2 certificate, X509Chain chain)
    {
        var flaws =
            chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one.Status);
        if (_trusted is not null && chain.ChainElements.Any(element =>
            _trusted.Any(
                one => one.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span))))
        {
            flaws &= ~WithoutRoot;
        }
        return flaws == X509ChainStatusFlags.NoError ? null : $"the certificate of {certificate.Subject} " + (
            (flaws & WithoutRoot) != X509ChainStatusFlags.NoError
                ? $"is signed by {certificate.Issuer}, which is not in the truststore "
                    + $"({KeyStores.TruststoreFile})"
            : flaws.HasFlag(X509ChainStatusFlags.NotTimeValid)
                ? "or of its issuer has expired or is not valid yet; its own ends at "
                    + $"{certificate.NotAfter.ToUniversalTime():u}"
            : $"is invalid: {flaws}");
    }
}

/// <summary>What the check of the peer's certificate has found during one handshake.</summary>
internal sealed class TlsPeer
{
    /// <summary>The user name of a client; null without a certificate.</summary>
    public string? Name { get; set; }

    /// <summary>Why the certificate is rejected; otherwise null.</summary>
    public string? Problem { get; set; }
}
