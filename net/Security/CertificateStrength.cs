using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Testbed.Net;

/// <summary>
/// Finds the algorithms that Java disables by default (jdk.certpath.disabledAlgorithms). The chain builder of
/// .NET accepts them.
/// </summary>
internal static class CertificateStrength
{
    private const int RsaBitsMin = 1_024;
    private const int CurveBitsMin = 224;

    /// <summary>Returns the weakness with its fix, or null.</summary>
    /// <param name="certificate">A member of a peer's chain.</param>
    /// <param name="isAnchor">True for a trusted certificate, whose own signature proves nothing.</param>
    public static string? Weakness(X509Certificate2 certificate, bool isAnchor)
    {
        if (!isAnchor && certificate.SignatureAlgorithm.Value
            is "1.2.840.113549.1.1.2" or "1.2.840.113549.1.1.3" or "1.2.840.113549.1.1.4" or "1.3.14.3.2.3")
        {
            return "is signed with MD2, MD4 or MD5; issue it again with SHA-256";
        }
        try
        {
            using var key = certificate.GetRSAPublicKey() ?? certificate.PublicKey.GetECDsaPublicKey()
                ?? (AsymmetricAlgorithm?)certificate.GetDSAPublicKey();
            return key?.KeySize < (key is ECDsa ? CurveBitsMin : RsaBitsMin)
                ? $"has a key of only {key!.KeySize} bits; use RSA with 2048 bits, or the curve P-256"
                : null;
        }
        catch (CryptographicException)
        {
            return "has a key that cannot be read";
        }
    }
}
