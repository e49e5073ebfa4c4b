using System;
using System.IO;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Testbed.Net;

/// <summary>
/// Loads keystores and truststores as PEM, PKCS#12 or JKS. The content decides the format, not
/// ssl.keystore.type, because Java also opens a PKCS#12 file under the default type JKS.
/// </summary>
internal static class KeyStores
{
    public const string KeystoreFile = "ssl.keystore.location";
    public const string TruststoreFile = "ssl.truststore.location";

    /// <summary>Java refuses a handshake message above 32 KiB, so a longer list is not sent.</summary>
    private const int AnnouncedBytesMax = 30_000;

    private static readonly Regex PemBoundary =
        new("-----(BEGIN|END) [A-Z0-9 ]+-----", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture);

    /// <summary>Returns the own certificate with its key and chain; null if no keystore is set.</summary>
    /// <param name="settings">The settings of a listener or a client.</param>
    /// <param name="announced">The authorities that a server names when it asks for a certificate.</param>
    public static SslStreamCertificateContext? Identity(
        SecuritySource settings, X509Certificate2Collection? announced)
    {
        var file = settings.File(KeystoreFile);
        var inline = $"{settings["ssl.keystore.key"]}\n{settings["ssl.keystore.certificate.chain"]}".Trim();
        if (file is null && inline.Length == 0)
        {
            return null;
        }
        var where = file is null ? "ssl.keystore.key" : $"{KeystoreFile}={settings[KeystoreFile]}";
        var pem = file is null ? Pem(inline)
            : inline.Length > 0 ? throw BothSet(KeystoreFile, "ssl.keystore.key")
            : IsJks(file) ? OlderKeyFormats.JksIdentity(settings, file)
            : PemOf(file);
        var chain = pem is null ? Pkcs12(settings, "keystore", file!) : Certificates(pem, where);
        var own = pem is not null ? WithKey(pem, settings["ssl.key.password"], where)
            : chain.FirstOrDefault(static one => one.HasPrivateKey)
                ?? throw new SecuritySettingException($"{where} has no private key; is it the truststore?");
        try
        {
            // Windows can announce only the authorities of a store of the machine.
            var trust = !OperatingSystem.IsWindows()
                && announced?.Sum(static one => one.SubjectName.RawData.Length) <= AnnouncedBytesMax
                ? SslCertificateTrust.CreateForX509Collection(announced!, sendTrustInHandshake: true)
                : null;
            return SslStreamCertificateContext.Create(own, chain, offline: true, trust);
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            throw new SecuritySettingException(
                $"{where} has a key that cannot sign; use an RSA or EC key whose certificate allows "
                    + "digitalSignature");
        }
    }

    /// <summary>
    /// Returns the trusted certificates; null to trust the authorities of the operating system.
    /// </summary>
    public static X509Certificate2Collection? Trusted(SecuritySource settings)
    {
        const string Inline = "ssl.truststore.certificates";
        if (settings.File(TruststoreFile) is not { } file)
        {
            return settings[Inline] is { } text ? Certificates(Pem(text), Inline) : null;
        }
        if (settings[Inline] is not null)
        {
            throw BothSet(TruststoreFile, Inline);
        }
        return (IsJks(file) ? OlderKeyFormats.JksTrusted(settings, file) : PemOf(file)) is { } pem
            ? Certificates(pem, $"{TruststoreFile}={settings[TruststoreFile]}")
            : Pkcs12(settings, "truststore", file);
    }

    private static SecuritySettingException BothSet(string file, string inline) =>
        new($"{file} and {inline} are both set; give one of them an empty value");

    private static bool IsJks(byte[] file) => file is [0xFE, 0xED, 0xFE, 0xED, ..];

    private static string? PemOf(byte[] file)
    {
        using var reader = new StreamReader(new MemoryStream(file));    // skips a byte order mark
        return reader.ReadToEnd() is var text && PemBoundary.IsMatch(text) ? Pem(text) : null;
    }

    /// <summary>Restores the line breaks that a value of a properties file has lost.</summary>
    private static string Pem(string text) => PemBoundary.Replace(text, "\n$0\n");

    private static X509Certificate2Collection Certificates(string pem, string where)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            throw new SecuritySettingException($"{where} has a damaged certificate");
        }
        return certificates.Count > 0
            ? certificates
            : throw new SecuritySettingException($"{where} has no certificate (-----BEGIN CERTIFICATE-----)");
    }

    private static X509Certificate2 WithKey(string pem, string? password, string where)
    {
        var key = pem.IndexOf("Proc-Type:", StringComparison.Ordinal) is >= 0 and var header
            ? OlderKeyFormats.Decrypt(pem, header, password, where)
            : pem;
        var isEncrypted = pem.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);
        try
        {
            var own = isEncrypted
                ? X509Certificate2.CreateFromEncryptedPem(pem, pem, password)
                : X509Certificate2.CreateFromPem(pem, key);
            if (!OperatingSystem.IsWindows())
            {
                return own;
            }
            using (own)
            {
                // Schannel signs in another process, which cannot use a key that is only in this one.
                return X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);
            }
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            var advice = isEncrypted
                ? ", or ssl.key.password is wrong"
                : "; put the key and the certificate chain into it";
            throw new SecuritySettingException(
                $"{where} has no RSA or EC private key that belongs to its first certificate{advice}");
        }
    }

    private static X509Certificate2Collection Pkcs12(SecuritySource settings, string kind, byte[] file)
    {
        var path = settings[$"ssl.{kind}.location"];
        if (file is [0xCE, 0xCE, 0xCE, 0xCE, ..])
        {
            var converted = $"{Path.ChangeExtension(path, null)}-converted.p12";
            throw new SecuritySettingException(
                $"ssl.{kind}.location={path} has the format JCEKS, which Testbed cannot read. "
                + $"Convert it: keytool -importkeystore -srckeystore {path} -destkeystore {converted} "
                + "-deststoretype PKCS12");
        }
        try
        {
            return X509CertificateLoader.LoadPkcs12Collection(
                file, settings[$"ssl.{kind}.password"], loaderLimits: new() { MaxCertificates = null });
        }
        catch (CryptographicException)
        {
            throw new SecuritySettingException(
                $"ssl.{kind}.location={path} cannot be opened: ssl.{kind}.password "
                + "is missing or wrong, the file is not PKCS#12, JKS or PEM, or its key is not RSA or EC");
        }
    }
}
