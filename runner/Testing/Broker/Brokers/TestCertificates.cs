using System;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Testbed.Net;

namespace Testbed.Testing;

/// <summary>Issues the certificate of a test cluster from an authority of its own.</summary>
internal static class TestCertificates
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const int SerialBytes = 8;

    /// <summary>Returns the authority's certificate as PEM, and the brokers' own with its key.</summary>
    /// <exception cref="TestClusterException">TLS cannot work on this system.</exception>
    public static (string Authority, SslStreamCertificateContext Brokers) Issue(string? containerHost)
    {
        if (OpenSsl.Problem is { } problem)
        {
            throw new TestClusterException($"{problem}.");
        }
        var (begin, end) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var authority = AuthorityRequest(authorityKey).CreateSelfSigned(begin, end);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issued = BrokerRequest(key, authority, containerHost)
            .Create(authority, begin, end, SystemRandom.Bytes(SerialBytes));
        using var withKey = issued.CopyWithPrivateKey(key);

        // Windows serves TLS only with a key that it has imported.
        var imported = X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pkcs12), null);
        var brokers = SslStreamCertificateContext.Create(imported, null, offline: true);
        return (authority.ExportCertificatePem() + "\n", brokers);
    }

    private static CertificateRequest AuthorityRequest(ECDsa key)
    {
        var request = new CertificateRequest("CN=Testbed test authority", key, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        extensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static CertificateRequest BrokerRequest(ECDsa key, X509Certificate2 authority, string? host)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        if (IPAddress.TryParse(host, out var address))
        {
            names.AddIpAddress(address);
        }
        else if (host is not null)
        {
            names.AddDnsName(host);
        }
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(names.Build());
        extensions.Add(new X509EnhancedKeyUsageExtension([new(ServerAuthentication)], critical: false));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        return request;
    }
}
