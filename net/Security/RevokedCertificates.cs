using System;
using System.Collections.Generic;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Testbed.Net;

/// <summary>
/// The certificates in the revocation lists of a file (RFC 5280, 5.1). The file is the operator's, like the
/// truststore, so its signatures and dates are not checked. .NET can only download such lists.
/// </summary>
internal sealed class RevokedCertificates
{
    public const string Setting = "ssl.crl.location";

    private readonly HashSet<(string Issuer, string Serial)> _revoked = [];

    /// <exception cref="SecuritySettingException">The file is unreadable, or has no list.</exception>
    public RevokedCertificates(SecuritySource settings)
    {
        try
        {
            if (settings.File(Setting) is { } file)
            {
                ListsIn(file).ForEach(Add);
            }
        }
        catch (Exception error) when (error is AsnContentException or CryptographicException)
        {
            throw new SecuritySettingException(
                $"{Setting}={settings[Setting]}: this is no revocation list in PEM or DER format");
        }
    }

    public bool Has(X509Certificate2 certificate) =>
        _revoked.Contains((certificate.Issuer, Convert.ToHexString(certificate.SerialNumberBytes.Span)));

    private static List<byte[]> ListsIn(byte[] file)
    {
        var lists = new List<byte[]>();
        for (var rest =
            file.AsSpan(); PemEncoding.TryFindUtf8(rest, out var pem); rest = rest[pem.Location.End..])
        {
            lists.Add(Convert.FromBase64String(Encoding.ASCII.GetString(rest[pem.Base64Data])));
        }
        return lists is [] ? [file] : lists;
    }

    private void Add(byte[] list)
    {
        var fields = new AsnReader(list, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (fields.PeekTag() == Asn1Tag.Integer)
        {
            fields.ReadInteger();    // the version
        }
        fields.ReadSequence();    // the algorithm of the signature
        var issuer = new X500DistinguishedName(fields.ReadEncodedValue().Span).Name;
        while (fields.HasData && fields.PeekTag() != Asn1Tag.Sequence)
        {
            fields.ReadEncodedValue();    // the dates, and the extensions of an empty list
        }
        for (var entries = fields.HasData ? fields.ReadSequence() : null; entries is { HasData: true };)
        {
            _revoked.Add((issuer, Convert.ToHexString(entries.ReadSequence().ReadIntegerBytes().Span)));
        }
    }
}
