using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Benchmarks;

/// <summary>The settings of a SASL_SSL listener with SCRAM-SHA-256, and of its one client.</summary>
internal sealed class SecureListener(TemporaryFolder folder)
{
    private const string Mechanism = "SCRAM-SHA-256";
    private const string Module = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private const string Password = "measured";
    private const string Login = $"{Module} username=\"client\" password=\"{Password}\";";

    public static string[] FormatFlags { get; } =
        ["--add-scram", $"{Mechanism}=[name=client,password={Password}]"];

    /// <summary>Lets the brokers replicate over this listener too.</summary>
    public static string[] BetweenBrokers { get; } =
    [
        "inter.broker.listener.name=SASL_SSL", $"sasl.mechanism.inter.broker.protocol={Mechanism}",
    ];

    public string[] NodeSettings =>
    [
        $"ssl.keystore.location={folder.PathOf("node.p12")}", "ssl.keystore.type=PKCS12",
        $"ssl.keystore.password={Password}", $"sasl.enabled.mechanisms={Mechanism}",
        $"listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={Login}",
        "ssl.truststore.type=PEM", $"ssl.truststore.location={folder.PathOf("node.pem")}",
    ];

    public Dictionary<string, string> ClientSettings => new()
    {
        ["security.protocol"] = "SASL_SSL",
        ["ssl.truststore.type"] = "PEM",
        ["ssl.truststore.location"] = folder.PathOf("node.pem"),
        ["sasl.mechanism"] = Mechanism,
        ["sasl.jaas.config"] = Login,
    };

    public void WriteCertificate(string[] hosts)
    {
        using var key = RSA.Create(2048);
        var request =
            new CertificateRequest("CN=measured", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(hosts, host => names.AddIpAddress(IPAddress.Parse(host)));
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(365));
        File.WriteAllBytes(folder.PathOf("node.p12"), certificate.Export(X509ContentType.Pkcs12, Password));
        File.WriteAllText(folder.PathOf("node.pem"), certificate.ExportCertificatePem());
    }
}
