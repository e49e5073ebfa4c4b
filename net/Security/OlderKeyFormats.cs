using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;

namespace Testbed.Net;

/// <summary>
/// Converts the formats that .NET cannot read into plain PEM: Java's JKS, and keys with OpenSSL's traditional
/// encryption.
/// </summary>
internal static class OlderKeyFormats
{
    /// <summary>Returns the first key by alias, with its chain.</summary>
    public static string JksIdentity(SecuritySource settings, byte[] file)
    {
        var where = $"{KeyStores.KeystoreFile}={settings[KeyStores.KeystoreFile]}";
        var store = OpenJks(settings, "keystore", file);
        var alias = store.Aliases.Order(StringComparer.Ordinal).FirstOrDefault(store.IsKeyEntry)
            ?? throw new SecuritySettingException($"{where} has no private key; is it the truststore?");
        var password = settings["ssl.key.password"] ?? settings["ssl.keystore.password"];
        return Reading(
            () => Pem(store.GetKey(alias, password.AsSpan())) + Pem(store.GetCertificateChain(alias)),
            $"{where} has a key that cannot be decrypted: ssl.key.password is missing or wrong");
    }

    /// <summary>As in Java, the certificate of a key entry is trusted too, but not its issuers.</summary>
    public static string JksTrusted(SecuritySource settings, byte[] file)
    {
        var store = OpenJks(settings, "truststore", file);
        return Pem(store.Aliases.Select(store.GetCertificate).OfType<X509Certificate>());
    }

    /// <summary>Decrypts the key whose header Proc-Type starts at the given index.</summary>
    public static string Decrypt(string pem, int headerIndex, string? password, string where) => Reading(
        () =>
        {
            // A value of a properties file has spaces in place of the line breaks after the headers.
            var begin = pem.LastIndexOf("-----BEGIN", headerIndex, StringComparison.Ordinal);
            var end = pem.IndexOf("-----END", headerIndex, StringComparison.Ordinal);
            var lines = pem[headerIndex..end].Replace(": ", ":", StringComparison.Ordinal)
                .Split([' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
            var text = $"{pem[begin..headerIndex].Trim()}\n{string.Join('\n', lines)}\n{pem[end..]}";
            using var reader = new PemReader(new StringReader(text), new GivenPassword(password));
            return Pem(((AsymmetricCipherKeyPair)reader.ReadObject()).Private);
        },
        $"{where} has an encrypted key that cannot be read: ssl.key.password is missing or wrong, or the "
            + "cipher is unknown; openssl pkcs8 -topk8 converts the key");

    /// <summary>The password only guards the checksum, so Java also opens a store without it.</summary>
    private static JksStore OpenJks(SecuritySource settings, string kind, byte[] file) => Reading(
        () =>
        {
            var store = new JksStore();
            store.Load(new MemoryStream(file), settings[$"ssl.{kind}.password"]?.ToCharArray());
            return store;
        },
        $"ssl.{kind}.location={settings[$"ssl.{kind}.location"]} cannot be opened: ssl.{kind}.password is "
            + "wrong, or the JKS file is damaged");

    private static string Pem(AsymmetricKeyParameter key) => PemEncoding.WriteString(
        "PRIVATE KEY", PrivateKeyInfoFactory.CreatePrivateKeyInfo(key).GetDerEncoded());

    private static string Pem(IEnumerable<X509Certificate> certificates) => string.Concat(
        certificates.Select(static it => $"\n{PemEncoding.WriteString("CERTIFICATE", it.GetEncoded())}"));

    /// <summary>The library reports damaged input with exceptions of many unrelated types.</summary>
    private static T Reading<T>(Func<T> read, string problem)
    {
        try
        {
            return read();
        }
        catch (Exception)
        {
            throw new SecuritySettingException(problem);
        }
    }

    private sealed class GivenPassword(string? password) : IPasswordFinder
    {
        public char[]? GetPassword() => password?.ToCharArray();
    }
}
