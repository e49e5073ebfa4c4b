using System;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Testbed.Tests.Interop;

/// <summary>A certificate authority for one test run. It uses EC keys, which are quick to make.</summary>
internal sealed class TestAuthority
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly X509Certificate2 _own;
    private readonly string _intermediates;

    /// <param name="name">The common name.</param>
    /// <param name="parent">The issuer of an intermediate authority; null for a root.</param>
    public TestAuthority(string name, TestAuthority? parent = null)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        _own = parent is null
            ? request.CreateSelfSigned(Now.AddDays(-30), Now.AddDays(30))
            : parent.Sign(request, Now.AddDays(-20), Now.AddDays(20)).CopyWithPrivateKey(key);
        _intermediates = parent is null ? "" : Pem;
    }

    public static X509Extension ForServers =>
        new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false);

    public static X509Extension ForClients =>
        new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], critical: false);

    public static X509Extension NotForSigning =>
        new X509KeyUsageExtension(X509KeyUsageFlags.KeyAgreement, true);

    public string Pem => _own.ExportCertificatePem() + "\n";

    /// <summary>Returns a PEM keystore: the key, the certificate, and the intermediate authority.</summary>
    /// <param name="subject">Such as CN=alice, O=Example.</param>
    /// <param name="hosts">The IP addresses of a server.</param>
    /// <param name="isExpired">True for a certificate that has ended yesterday.</param>
    /// <param name="usage">Limits the use of the key.</param>
    /// <param name="from">The start of the validity; by default ten days ago.</param>
    public string Issue(
        string subject,
        string[]? hosts = null,
        bool isExpired = false,
        X509Extension? usage = null,
        DateTimeOffset? from = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        if (hosts is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            Array.ForEach(hosts, host => names.AddIpAddress(IPAddress.Parse(host)));
            request.CertificateExtensions.Add(names.Build(critical: subject == ""));
        }
        if (usage is not null)
        {
            request.CertificateExtensions.Add(usage);
        }
        using var issued = Sign(request, from ?? Now.AddDays(-10), Now.AddDays(isExpired ? -1 : 10));
        return $"{key.ExportPkcs8PrivateKeyPem()}\n{issued.ExportCertificatePem()}\n{_intermediates}";
    }

    /// <summary>Returns a revocation list with the certificate of this keystore.</summary>
    public byte[] Revoke(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(certificate);
        return list.Build(
            _own.SubjectName, X509SignatureGenerator.CreateForECDsa(_own.GetECDsaPrivateKey()!), 1,
            Now.AddDays(1),
            HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_own, false, true));
    }

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset from, DateTimeOffset to) =>
        request.Create(_own, from, to, RandomNumberGenerator.GetBytes(8));
}
