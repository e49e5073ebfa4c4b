using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>Tests the older formats of keystores, and the least strength of a peer's certificate.</summary>
public sealed class KeyFormatTests : IDisposable
{
    private static readonly AsymmetricCipherKeyPair RootKey = NewKey(2_048);
    private static readonly X509Certificate Root = Issue("CN=root", RootKey, "MD5");

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void JKS_has_a_separate_key_password_and_needs_none_as_a_truststore()
    {
        var store = new JksStore();
        store.SetKeyEntry("own", RootKey.Private, "second".AsSpan(), [Root]);
        using (var stream = File.Create(_file))
        {
            store.Save(stream, "first".AsSpan());
        }
        string[] keys = [$"ssl.keystore.location={_file}", "ssl.keystore.password=first"];
        var trust = $"ssl.truststore.location={_file}";

        Assert.True(Load([.. keys, "ssl.key.password=second"]).Identity!.TargetCertificate.HasPrivateKey);
        Assert.Equal("CN=root", Assert.Single(KeyStores.Trusted(Source(trust))!).Subject);
        Assert.Contains("ssl.key.password is missing or wrong", Refusal(keys));
        Assert.Contains("ssl.truststore.password is wrong", Refusal(trust, "ssl.truststore.password=no"));
        Assert.Contains("are both set", Refusal(trust, $"ssl.truststore.certificates={Pem(Root)}"));
    }

    [Theory]
    [InlineData("DES-EDE3-CBC", "\n")]
    [InlineData("AES-256-CBC", "\r\n")]
    [InlineData("AES-128-CBC", " ")]
    public void A_key_with_the_traditional_encryption_of_OpenSSL_is_read(string cipher, string lineEnd)
    {
        var key = Pem(new MiscPemGenerator(RootKey.Private, cipher, [.. "secret"], new SecureRandom()));
        var keys = $"ssl.keystore.key={(Pem(Root) + key).ReplaceLineEndings(lineEnd)}";

        Assert.True(Load(keys, "ssl.key.password=secret").Identity!.TargetCertificate.HasPrivateKey);
        Assert.Contains("has an encrypted key", Refusal(keys));
    }

    [Theory]
    [InlineData(1_024, "SHA256", "^$")]
    [InlineData(1_024, "MD5", "signed with MD2, MD4 or MD5")]
    [InlineData(768, "SHA256", "only 768 bits")]
    [InlineData(512, "SHA256", "only 512 bits")]
    public void A_weak_certificate_is_rejected_in_both_directions(int bits, string digest, string problem)
    {
        var key = NewKey(bits);
        var settings = Load(
            $"ssl.keystore.key={Pem(key.Private)}{Pem(Issue("CN=peer", key, digest))}",
            $"ssl.truststore.certificates={Pem(Root)}");

        Assert.Matches(problem, settings.CheckIdentity(isServer: false) ?? "");
        Assert.Matches(problem, settings.CheckIdentity(isServer: true) ?? "");
    }

    internal static SecuritySource Source(params string[] lines) => SecuritySource.WithDefaults(
        name => lines.Select(static it => it.Split('=', 2)).FirstOrDefault(it => it[0] == name)?[1]);

    private static TlsSettings Load(params string[] lines) => new(Source(lines), isServer: false);

    private static string Refusal(params string[] lines) =>
        Assert.Throws<SecuritySettingException>(() => Load(lines)).Message;

    private static AsymmetricCipherKeyPair NewKey(int bits)
    {
        using var key = RSA.Create(bits);
        return DotNetUtilities.GetRsaKeyPair(key);
    }

    private static X509Certificate Issue(string subject, AsymmetricCipherKeyPair key, string digest)
    {
        var request = new X509V3CertificateGenerator();
        request.SetSerialNumber(key == RootKey ? BigInteger.One : BigInteger.Two);
        request.SetIssuerDN(new X509Name("CN=root"));
        request.SetSubjectDN(new X509Name(subject));
        request.SetNotBefore(DateTime.UtcNow.AddDays(-1));
        request.SetNotAfter(DateTime.UtcNow.AddDays(1));
        request.SetPublicKey(key.Public);
        request.AddExtension(X509Extensions.BasicConstraints, true, new BasicConstraints(key == RootKey));
        return request.Generate(new Asn1SignatureFactory($"{digest}withRSA", RootKey.Private));
    }

    private static string Pem(object value)
    {
        using var text = new StringWriter();
        using var writer = new PemWriter(text);
        writer.WriteObject(value);
        return text.ToString();
    }
}
