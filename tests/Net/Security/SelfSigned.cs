using System;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Testbed.Tests.Net;

/// <summary>Makes self-signed certificates, each with its own EC key.</summary>
internal static class SelfSigned
{
    public static X509Certificate2 Create(
        string commonName, DateTimeOffset start, DateTimeOffset end, params X509Extension[] extensions)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={commonName}", key, HashAlgorithmName.SHA256);
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        return request.CreateSelfSigned(start, end);
    }

    /// <summary>Goes through PKCS#12, because TLS on Windows cannot use an ephemeral key.</summary>
    public static X509Certificate2 ForServer(string commonName)
    {
        using var made = Create(commonName, DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>Returns a keystore whose certificate lasts from 1970 until some days from now.</summary>
    public static string Pem(string commonName, int days = 1)
    {
        using var certificate =
            Create(commonName, DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddDays(days));
        using var key = certificate.GetECDsaPrivateKey()!;
        return $"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n";
    }
}
