using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Security;
using Testbed.Client;
using Testbed.Net;

namespace Testbed.Testing;

/// <summary>The generated credentials of a test cluster, and the client settings that use them.</summary>
internal sealed class TestAccess
{
    private const string UsualUser = "test";
    private const int PasswordBytes = 12;
    private const string PlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private const string ScramModule = "org.apache.kafka.common.security.scram.ScramLoginModule";

    private readonly TestSasl? _mechanism;

    /// <exception cref="TestClusterException">TLS cannot work on this system.</exception>
    public TestAccess(TestClusterOptions options, string directory)
    {
        _mechanism = options.Sasl;
        Users = options.Sasl is null || options.Users.Count > 0
            ? [.. options.Users]
            : [new(UsualUser, SystemRandom.Hex(PasswordBytes))];
        if (options.Tls)
        {
            (var authority, Certificate) = TestCertificates.Issue(options.ContainerHost);
            CaFile = Path.Combine(directory, "ca.pem");
            File.WriteAllText(CaFile, authority);
        }
    }

    /// <summary>The names and passwords; empty without SASL. The client settings have the first.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Users { get; }

    public string? CaFile { get; }

    public SslStreamCertificateContext? Certificate { get; }

    /// <summary>The value for the listener's plain.sasl.jaas.config.</summary>
    public string PlainUsers =>
        $"{PlainModule} required{string.Concat(Users.Select(it => $" user_{it.Key}={Quote(it.Value)}"))};";

    public static string NameOf(TestSasl mechanism) => mechanism switch
    {
        TestSasl.Plain => SaslCredentials.PlainName,
        TestSasl.ScramSha256 => ScramMechanism.Sha256.Name,
        TestSasl.ScramSha512 => ScramMechanism.Sha512.Name,
        _ => throw new ArgumentOutOfRangeException(nameof(mechanism)),
    };

    /// <summary>Returns the settings with the names of librdkafka.</summary>
    public Dictionary<string, string> ClientConfig(string bootstrapServers)
    {
        var config = CommonConfig(bootstrapServers);
        if (Users is [var user, ..])
        {
            (config["sasl.username"], config["sasl.password"]) = user;
        }
        if (CaFile is not null)
        {
            config["ssl.ca.location"] = CaFile;
        }
        return config;
    }

    /// <summary>Returns the settings with the names of Kafka's own client.</summary>
    public Dictionary<string, string> JavaClientConfig(string bootstrapServers)
    {
        var config = CommonConfig(bootstrapServers);
        if (Users is [var (name, password), ..])
        {
            var module = _mechanism == TestSasl.Plain ? PlainModule : ScramModule;
            config["sasl.jaas.config"] =
                $"{module} required username={Quote(name)} password={Quote(password)};";
        }
        if (CaFile is not null)
        {
            config["ssl.truststore.type"] = "PEM";
            config["ssl.truststore.location"] = CaFile;
        }
        return config;
    }

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("\n", "\\n")}\"";

    private Dictionary<string, string> CommonConfig(string bootstrapServers)
    {
        var config = new Dictionary<string, string> { ["bootstrap.servers"] = bootstrapServers };
        if (_mechanism is { } mechanism)
        {
            config["security.protocol"] = CaFile is null ? "SASL_PLAINTEXT" : "SASL_SSL";
            config["sasl.mechanism"] = NameOf(mechanism);
        }
        else if (CaFile is not null)
        {
            config["security.protocol"] = "SSL";
        }
        return config;
    }
}
