using System;
using System.IO;
using System.Linq;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>Wrong security settings are refused before any connection, without quoting a password.</summary>
public sealed class ClientSecurityTests
{
    private const string Password = "s3cr3t";
    private const string Tls = "security.protocol=SSL";
    private const string Sasl = "security.protocol=SASL_PLAINTEXT";
    private const string Plain = "sasl.mechanism=PLAIN";
    private const string Bearer = "sasl.mechanism=OAUTHBEARER";
    private const string Kerberos = "sasl.jaas.config=Krb5LoginModule required useKeyTab=true ";

    [Theory]
    [InlineData("allowed are", "security.protocol=TLS")]
    [InlineData("GSSAPI, the default, needs sasl.jaas.config", Sasl)]
    [InlineData("NTLM: supported are GSSAPI, PLAIN", Sasl, "sasl.mechanism=NTLM")]
    [InlineData("needs sasl.kerberos.service.name", Sasl, Kerberos + ";")]
    [InlineData("keep only one", Sasl, Kerberos + "serviceName=a;", "sasl.kerberos.service.name=b")]
    [InlineData("needs a keytab and a principal", Sasl, Kerberos + "serviceName=a;")]
    [InlineData("keyTab=lost cannot be read", Sasl, Kerberos + "serviceName=a principal=b keyTab=lost;")]
    [InlineData("needs a username and a password", Sasl, Plain)]
    [InlineData("is malformed", Sasl, Plain, $"sasl.jaas.config=Module required password=\"{Password}\"")]
    [InlineData("needs sasl.oauthbearer.token.endpoint.url", Sasl, Bearer)]
    [InlineData("cannot be read", Sasl, Bearer, "sasl.oauthbearer.token.endpoint.url=file:missing-token")]
    [InlineData("cannot be read", Tls, "ssl.truststore.location=missing.pem")]
    [InlineData("has no certificate", Tls, $"ssl.keystore.key={Password}")]
    [InlineData("older versions are not offered", Tls, "ssl.enabled.protocols=TLSv1.1")]
    [InlineData("would not be checked", Tls, "ssl.engine.factory.class=a.Pinning")]
    [InlineData("only DHE suites", Tls, "ssl.cipher.suites=TLS_DHE_RSA_WITH_AES_128_GCM_SHA256")]
    [InlineData("ssl.cipher.suites has AES", Tls, "ssl.cipher.suites=AES")]
    [InlineData(
        "a suite of that version",
        Tls, "ssl.enabled.protocols=TLSv1.2", "ssl.cipher.suites=TLS_AES_128_GCM_SHA256")]
    [InlineData("write rules such as", Tls, "ssl.principal.mapping.rules=RULE:unfinished")]
    public void Wrong_setting_is_refused_with_advice(string advice, params string[] settings) =>
        Assert.Contains(advice, Refusal(settings), StringComparison.Ordinal);

    [Theory]
    [InlineData("feedfeed00000002", "the JKS file is damaged")]
    [InlineData("cececece00000002", "keytool -importkeystore -srckeystore")]
    [InlineData("3082", "not PKCS#12, JKS or PEM")]
    [InlineData("", "not PKCS#12, JKS or PEM")]
    public void Keystore_of_another_format_is_refused_with_advice(string hex, string advice)
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(file, Convert.FromHexString(hex));
            var refusal = Refusal(Tls, $"ssl.keystore.location={file}", $"ssl.keystore.password={Password}");
            Assert.Contains(advice, refusal, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static string Refusal(params string[] settings)
    {
        var values = settings.Select(static one => one.Split('=', 2))
            .ToDictionary(static one => one[0], static one => one[1], StringComparer.Ordinal);
        var message = Assert.Throws<SecuritySettingException>(() => new ClientSecurity(values)).Message;
        Assert.DoesNotContain(Password, message, StringComparison.Ordinal);
        return message;
    }
}
