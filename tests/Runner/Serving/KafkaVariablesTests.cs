using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Settings;
using Testbed.Runner.Commands.Nodes;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Serving;

/// <summary>The variables of compose files for Kafka's container images, as people publish them.</summary>
public sealed class KafkaVariablesTests
{
    private const string Common = """
        CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
        KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
        KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
        KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
        KAFKA_LOG_DIRS: /tmp/kraft-combined-logs
        KAFKA_NODE_ID: 1
        KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
        KAFKA_PROCESS_ROLES: broker,controller

        """;

    private const string Protocols = "\nKAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "
        + "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT";

    private const string Alone = Common + """
        KAFKA_ADVERTISED_LISTENERS: PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092
        KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
        KAFKA_HEAP_OPTS: -Xmx512m
        KAFKA_LISTENERS: CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092
        """ + Protocols;

    private const string OfThree = Common + """
        KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:19092,PLAINTEXT_HOST://localhost:29092
        KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
        KAFKA_LISTENERS: PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092
        """ + Protocols;

    private const string WithZooKeeper = """
        KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092
        KAFKA_BROKER_ID: 1
        KAFKA_JMX_PORT: 9101
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
        KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
        KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
        """;

    private const string WithPasswords = Common + """
        KAFKA_CONTROLLER_NETWORK_IS_PRIVATE: true
        KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9094,PLAINTEXT://broker:19094
        KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
        KAFKA_LISTENERS: CONTROLLER://:29093,HOST://:9094,PLAINTEXT://:19094
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,HOST:SASL_PLAINTEXT,PLAINTEXT:SASL_SSL
        KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
        KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
        """;

    private const string Encrypted = Common + """
        KAFKA_ADVERTISED_LISTENERS: SSL://localhost:9093,PLAINTEXT://broker:19093
        KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
        KAFKA_LISTENERS: SSL://:9093,CONTROLLER://:29093,PLAINTEXT://:19093
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: SSL:SSL,CONTROLLER:PLAINTEXT,PLAINTEXT:SSL
        KAFKA_SSL_CLIENT_AUTH: required
        KAFKA_SSL_TRUSTSTORE_LOCATION: /etc/kafka/secrets/kafka.truststore.jks
        KAFKA_CONTROLLER_NETWORK_IS_PRIVATE: true
        """;

    private const string Image = "TESTBED_IMAGE_CONFIG: /nowhere/server.properties\n";

    private const string OnlyController = """
        KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
        KAFKA_CONTROLLER_QUORUM_VOTERS: 1@c1:9093,2@c2:9093,3@c3:9093
        KAFKA_LISTENERS: CONTROLLER://:9093
        KAFKA_PROCESS_ROLES: controller
        """;

    [Theory]
    [InlineData(Image, "1 PLAINTEXT://localhost:9092 voters 0")]
    [InlineData(Image + "KAFKA_LISTENERS: PLAINTEXT://b:29092", "1 PLAINTEXT://b:29092 voters 0")]
    [InlineData(Image + OnlyController, "1  voters 3")]
    [InlineData(Alone, "1 PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092 voters 1")]
    [InlineData(OfThree, "1 PLAINTEXT://kafka-1:19092,PLAINTEXT_HOST://localhost:29092 voters 3")]
    [InlineData(WithZooKeeper, "1 PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092 voters 0")]
    public void A_broker_of_a_compose_file_gets_its_settings(string variables, string expected)
    {
        var reading = Read(variables);
        Assert.Empty(reading.Errors);
        Assert.DoesNotContain(reading.Warnings, static warning => warning.Contains("not a setting of Kafka"));
        var settings = reading.Settings!;
        Assert.Equal(
            expected,
            $"{settings.NodeId} {string.Join(',', settings.AdvertisedListeners)} "
                + $"voters {settings.Voters.Count}");
    }

    [Fact]
    public void A_broker_of_a_compose_file_encrypts_and_asks_for_certificates()
    {
        var listener = Read(Encrypted).Settings!.Security.InterBroker!;

        Assert.Equal(
            (SecurityProtocol.Ssl, "required"), (listener.Protocol, listener.Text("ssl.client.auth")));
    }

    [Fact]
    public void Variables_override_the_mounted_file_which_overrides_the_defaults()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "server.properties");
        File.WriteAllText(file, "node.id=4\nlisteners=PLAINTEXT://b:1");

        var settings = Read($"TESTBED_IMAGE_CONFIG: {file}\nKAFKA_NODE_ID: 5").Settings!;

        Assert.Equal(
            "5 PLAINTEXT://b:1 /var/lib/kafka/data",
            $"{settings.NodeId} {settings.AdvertisedListeners.Single()} {settings.LogDirectories.Single()}");
    }

    [Fact]
    public void A_keystore_and_its_password_come_from_the_named_files()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "hunter2");
        var variables =
            $"{Encrypted}\nKAFKA_SSL_KEYSTORE_FILENAME: b.p12\nKAFKA_SSL_KEYSTORE_CREDENTIALS: {file}";
        Assert.False(new StartSettings(null, [], Parse(variables)).TryCollect(out _, out var problem));
        Assert.StartsWith("KAFKA_SSL_KEYSTORE_CREDENTIALS must name a file", problem);
        Assert.DoesNotContain("hunter2", problem);
        File.WriteAllText(file, "\uFEFFa secret\r\n");

        var listener = Read(variables).Settings!.Security.InterBroker!;

        Assert.Equal("/etc/kafka/secrets/b.p12", listener.Text("ssl.keystore.location"));
        Assert.Equal("a secret", listener.Text("ssl.keystore.password"));
    }

    [Theory]
    [InlineData("-Dcom.sun.net.ssl.checkRevocation=true")]
    [InlineData("-Djavax.net.ssl.trustStore=ca.jks")]
    public void A_flag_of_Java_that_restricts_TLS_is_refused(string flag)
    {
        var start = new StartSettings(null, ["listeners=SSL://h:1"], Parse($"KAFKA_OPTS: {flag}"));

        Assert.False(start.TryCollect(out _, out var problem));
        Assert.Contains($"{flag}, which Testbed would not apply", problem);
    }

    [Fact]
    public void A_broker_takes_its_users_from_the_JAAS_file_in_KAFKA_OPTS()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "jaas.conf");
        File.WriteAllText(file, """
            // KafkaServer { a.PlainLoginModule required user_a="old"; };
            KafkaServer {
              org.apache.kafka.common.security.plain.PlainLoginModule required /* nodes */
              username="a" password="b" user_a="p;}//w";
            };
            host.KafkaServer { a.PlainLoginModule required user_a=own; };
            """);

        var security = Read($"{WithPasswords}\nKAFKA_OPTS: -Xss1m -Djava.security.auth.login.config={file}")
            .Settings!.Security;

        Assert.Equal(
            ["own", "p;}//w", null], security.Listeners.Select(one => one.JaasOf("PLAIN")?.Option("user_a")));
        Assert.Contains(Read(WithPasswords).Errors, static error => error.Contains("has no users"));
    }

    [Fact]
    public void A_placeholder_in_the_JAAS_file_never_becomes_a_password()
    {
        using var folder = new TemporaryFolder();
        var file = folder.PathOf("jaas.conf");
        File.WriteAllText(file, """
            KafkaServer { a.PlainLoginModule required username="a" password="b" user_a="${a.secret}!"; };
            """);
        var variables = $"{WithPasswords}\nKAFKA_OPTS: -Djava.security.auth.login.config={file}";

        var listener = Read(variables + @" -Da.secret=x=""\y").Settings!.Security.Listeners[0];

        Assert.Equal(@"x=""\y!", listener.JaasOf("PLAIN")!.Option("user_a"));
        Assert.False(new StartSettings(null, [], Parse(variables)).TryCollect(out _, out var problem));
        Assert.Contains("add -Da.secret=", problem);
    }

    [Theory]
    [InlineData("KAFKA_LOG_DIRS: /a\nKAFKA_VERSION: 4", "log.dirs=/a")]
    [InlineData(
        "KAFKA_PROCESS_ROLES: broker\nKAFKA_A__B___C_D: 1\nKAFKA_HOME: /k", "a_b-c.d=1 process.roles=broker")]
    public void Names_follow_the_rules_of_the_image(string variables, string expected) =>
        Assert.Equal(
            expected,
            string.Join(
                ' ', KafkaVariables.Read(Parse(variables)).Select(static one => $"{one.Key}={one.Value}")));

    [Fact]
    public void A_file_counts_alone_and_variables_are_told()
    {
        var start = new StartSettings(null, ["num.partitions=3"], Parse(Alone));
        Assert.True(start.TryCollect(out var settings, out _));
        Assert.Contains(KeyValuePair.Create("num.partitions", "3"), settings);
        Assert.StartsWith("12 settings are read from the KAFKA_ variables", start.Notice);
        Assert.False(new StartSettings("/nowhere", [], Parse(Alone)).TryCollect(out _, out _));
    }

    [Theory]
    [InlineData("KAFKA_CFG_PROCESS_ROLES: broker\nKAFKA_KRAFT_CLUSTER_ID: c", "cluster.id", "c")]
    [InlineData(Image + "KAFKA_CFG_LISTENERS: SSL://:1", "ssl.client.auth", "required")]
    [InlineData(Image + "KAFKA_CFG_LISTENERS: SSL://:1\nKAFKA_TLS_CLIENT_AUTH: none",
        "ssl.client.auth", "none")]
    [InlineData(Alone + "\nKAFKA_CFG_AUTHORIZER_CLASS_NAME: a", "authorizer.class.name", "a")]
    [InlineData(Alone + "\nKAFKA_CFG_LOG_RETENTION_MS: 1", "log.retention.ms", null)]
    [InlineData(Alone + "\nKAFKA_CFG_LISTENERS: SSL://:1", "ssl.client.auth", null)]
    [InlineData(Image + "KAFKA_LISTENERS: \nKAFKA_ADVERTISED_LISTENERS: A://[::1]:1",
        "listeners", "A://[::]:1")]
    public void Variables_of_other_images_apply_unless_they_are_stray(string text, string name, string? value)
    {
        Assert.True(new StartSettings(null, [], Parse(text)).TryCollect(out var settings, out _));

        Assert.Equal(value, settings.ToDictionary().GetValueOrDefault(name));
    }

    [Theory]
    [InlineData(null, "KAFKA_CFG_LISTENERS: SSL://:1\nKAFKA_LISTENERS: PLAINTEXT://:1", "differ; remove one")]
    [InlineData(null, "KAFKA_CFG_LISTENERS: SASL_SSL://:1\nKAFKA_CLIENT_USERS: a", "KAFKA_CLIENT_USERS is")]
    [InlineData("/dev/null", "KAFKA_AUTHORIZER_CLASS_NAME: a", "--config turns the variables off")]
    public void A_protection_that_would_be_lost_stops_the_start(string? file, string text, string expected)
    {
        Assert.False(new StartSettings(file, [], Parse(Image + text)).TryCollect(out _, out var problem));

        Assert.Contains(expected, problem);
    }

    [Theory]
    [InlineData("BROKER_ID: ", 2)]
    [InlineData("FACTOR: ", 1)]
    public void A_broker_with_ZooKeeper_and_peers_starts_alone_only_if_it_has_data(string name, int id)
    {
        var settings = KafkaVariables.ReadForNode(Parse(WithZooKeeper.Replace($"{name}1", $"{name}2")));

        Assert.Contains("controller.quorum.voters", NodeSettingsReader.Read(settings, "h").Errors.Single());
        Assert.Empty(NodeSettingsReader.Read(settings, "h", _ => new(id)).Errors);
    }

    private static SettingsReading Read(string variables)
    {
        Assert.True(new StartSettings(null, [], Parse(variables)).TryCollect(out var settings, out _));
        return NodeSettingsReader.Read(settings, "this-host");
    }

    private static Dictionary<string, string> Parse(string variables) =>
        variables.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => line.Split(": ", 2))
            .ToDictionary(static parts => parts[0].Trim(), static parts => parts[1]);
}
