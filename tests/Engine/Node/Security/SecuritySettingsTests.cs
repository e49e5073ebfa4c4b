using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Settings;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Tests the messages about security settings. None may quote a password.</summary>
public sealed class SecuritySettingsTests
{
    private const string Own = "listener.name.sasl_ssl.";
    private const string Jaas = Own + "plain.sasl.jaas.config=";
    private const string OAuth = "sasl.enabled.mechanisms=OAUTHBEARER";
    private const string Unsigned = $"sasl.jaas.config=M required {JaasEntry.UnsecuredUser}=a ";
    private const string Quorum = "controller.quorum.voters=1@h:1";
    private const string Authorizer = "authorizer.class.name=" + SecuritySettings.StandardAuthorizer;

    [Theory]
    [InlineData("is malformed", Jaas + "Module required user_a=\"hunter2\"")]
    [InlineData("at the value of user_a;", Jaas + "Module required user_a=\"hunter2;")]
    [InlineData("at the value of user_b;", Jaas + "M required user_a=\"a\" user_b=\"b\"hunter2=\"c\"d\";")]
    [InlineData("at the value of user_a;", Jaas + "M required user_a=\"hunter2\\\" user_b=\"hunter2\";")]
    [InlineData("has no users", Jaas + "Module required password=\"hunter2\";")]
    [InlineData("can offer PLAIN, SCRAM-SHA-256", "sasl.enabled.mechanisms=PLAIN,MD5")]
    [InlineData("cannot run Java", Own + "plain.sasl.server.callback.handler.class=a.Ldap")]
    [InlineData("Invalid value soon for configuration " + Own, Own + "connections.max.reauth.ms=soon")]
    [InlineData("sasl.mechanism.inter.broker.protocol=GSSAPI", Quorum)]
    [InlineData("is malformed", Quorum, "sasl.mechanism.inter.broker.protocol=PLAIN", Jaas + "M \"hunter2")]
    [InlineData("needs the username", Quorum, "sasl.mechanism.inter.broker.protocol=PLAIN")]
    [InlineData("set inter.broker.listener.name to one of SASL_SSL", "inter.broker.listener.name=INTERNAL")]
    [InlineData("C has no protocol", "listeners=SASL_SSL://h:1,C://h:2", "controller.listener.names=C")]
    [InlineData("tokens would not be checked", "sasl.oauthbearer.jwt.validator.class=a.Strict")]
    [InlineData("certificates would not be checked", Own + "ssl.engine.factory.class=a.Strict")]
    [InlineData("in lower case", "listener.name.SASL_SSL.ssl.client.auth=required")]
    [InlineData("as " + Own + "ssl.client.auth", Own + "plain.ssl.client.auth=required")]
    [InlineData("NAME_SASL__SSL_SSL_CLIENT_AUTH", "listener.name.sasl.ssl.ssl.client.auth=required")]
    [InlineData("write " + Own + "max.connections", "listener.name.sasl-ssl.max.connections=1")]
    [InlineData("for the whole node", Own + "max.connections.per.ip=1")]
    [InlineData("write ADDRESS:NUMBER", "max.connections.per.ip.overrides=10.0.0.1")]
    [InlineData("would not get their limit", "max.connections.per.ip.overrides=a.example:5")]
    [InlineData("rules of this provider", "ssl.provider=Fips")]
    [InlineData("by this algorithm", "ssl.trustmanager.algorithm=Spiffe")]
    [InlineData("not be applied: oauth.valid.issuer", OAuth, Unsigned + "oauth.valid.issuer=hunter2;")]
    [InlineData(
        "not be applied: unsecuredValidatorRequiredScope",
        OAuth, Unsigned + "unsecuredValidatorRequiredScope=a;", "sasl.oauthbearer.jwks.endpoint.url=file:k",
        "sasl.oauthbearer.expected.audience=a", "sasl.oauthbearer.expected.issuer=b")]
    [InlineData(
        "asks for signed tokens", OAuth, Unsigned + ";", "sasl.server.callback.handler.class="
            + "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")]
    [InlineData(
        "set sasl.oauthbearer.expected.issuer",
        OAuth, "sasl.oauthbearer.jwks.endpoint.url=file:k", "sasl.oauthbearer.expected.audience=a")]
    [InlineData(
        "set sasl.oauthbearer.expected.audience",
        OAuth, "sasl.oauthbearer.jwks.endpoint.url=file:k", "sasl.oauthbearer.allow.unverified.issuer=true")]
    [InlineData("write User:a", Authorizer, "super.users=a")]
    public void A_mistake_is_an_error_that_names_the_fix(string expected, params string[] lines)
    {
        var error = Assert.Single(Read(lines).Errors);

        Assert.Contains(expected, error);
        Assert.DoesNotContain("hunter2", error);
    }

    [Theory]
    [InlineData("listener.name.SASL_SSL.ssl.keystore.type=PEM", "in lower case")]
    [InlineData("ssl.client.auth=required", "asks for no client certificate")]
    [InlineData(Jaas + "M required user_a=b serviceName=k;", "options that PLAIN ignores: serviceName")]
    [InlineData(Jaas + "M required user_a=\"b\n\";", "ends with a line break")]
    [InlineData("super.users=User:a", "every client may do everything")]
    [InlineData("sasl.enabled.mechanisms=GSSAPI,PLAIN", "does not offer GSSAPI")]
    [InlineData("ssl.protocol=TLS", "ssl.protocol is a setting of Kafka that Testbed does not have")]
    public void A_setting_without_effect_gets_a_warning(string line, string expected) =>
        Assert.Contains(expected, Assert.Single(Read(line).Warnings));

    [Theory]
    [InlineData("h", "C:PLAINTEXT", "", true)]
    [InlineData("h", "C:PLAINTEXT", "controller.network.is.private=true", false)]
    [InlineData("127.0.0.1", "C:PLAINTEXT", "", false)]
    [InlineData("h", "C:SSL", "", true)]
    public void An_open_controller_listener_beside_logins_is_refused(
        string host, string protocol, string waiver, bool isRefused)
    {
        var reading = Read(
            $"listeners=SASL_SSL://h:1,C://{host}:2", "controller.listener.names=C",
            $"controller.quorum.voters=1@{host}:2",
            $"listener.security.protocol.map=SASL_SSL:SASL_SSL,{protocol}",
            waiver is "" ? "node.id=1" : waiver);

        Assert.Equal(isRefused, reading.Errors.Any(static it => it.Contains("can act as a node")));
    }

    [Theory]
    [InlineData("h", "ssl.client.auth=none", "node.id=2", true)]
    [InlineData("h", "ssl.client.auth=requested", "node.id=2", true)]
    [InlineData("h", "ssl.client.auth=required", "node.id=2", false)]
    [InlineData("127.0.0.1", "ssl.client.auth=none", "node.id=2", false)]
    [InlineData("h", "controller.network.is.private=true", "node.id=2", false)]
    [InlineData("h", "ssl.client.auth=none", "controller.network.is.private=true", false)]
    [InlineData("h", "ssl.client.auth=none", "listeners=SASL_SSL://h:1,PLAINTEXT://h:3", false)]
    public void A_separate_controller_without_logins_refuses_a_broker_with_logins(
        string host, string ofController, string ofBroker, bool isRefused)
    {
        string[] both =
        [
            "controller.listener.names=C", $"controller.quorum.voters=1@{host}:2",
            "listener.security.protocol.map=SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,C:SSL",
        ];
        var controller = Valid(
            [.. both, "process.roles=controller", "node.id=1", $"listeners=C://{host}:2", ofController]);
        var broker = Valid(
        [
            .. both, "process.roles=broker", "node.id=2", "sasl.mechanism.inter.broker.protocol=PLAIN",
            Jaas + "M required username=a password=b user_a=b;", "inter.broker.listener.name=SASL_SSL",
            ofBroker,
        ]);
        var bench = new ControllerBench(hasOpenListener: OpenControllers.HasOpen(controller));
        var request = bench.Registration(2);
        request.NeedsClosedControllers = OpenControllers.NeedsClosed(broker);

        Assert.Equal(isRefused, bench.Register(request).ErrorCode == ErrorCode.PolicyViolation);

        static NodeSettings Valid(string[] lines)
        {
            var reading = Read(lines);
            Assert.Empty(reading.Errors);
            return reading.Settings!;
        }
    }

    [Fact]
    public void A_stored_restriction_gets_a_warning_only_if_it_is_not_applied()
    {
        const string Name = "max.connections.per.ip.overrides";

        Assert.Contains("not applied", ProtectiveSettings.StoredProblem(Read().Settings!, Name, "host:1"));
        Assert.Null(ProtectiveSettings.StoredProblem(Read().Settings!, Name, "10.0.0.1:1"));
    }

    [Fact]
    public void Lines_of_a_pasted_key_are_not_quoted()
    {
        var warning =
            Assert.Single(Read("hunter2+a/b=", "hunter2==", "-----END=hunter2", "eyJhunter2.a.b=").Warnings);

        Assert.Contains("ignored (4)", warning);
        Assert.DoesNotContain("hunter2", warning);
    }

    [Fact]
    public void A_JAAS_entry_may_have_comments() => Assert.Equal(
        ["a /*x*/", "b y"],
        JaasEntry.Parse("/* the app */ a.Module required a='/*x*/' // c=1\n b=y; // end")!.Options
            .Select(static one => $"{one.Key} {one.Value}"));

    [Fact]
    public void A_JAAS_value_has_the_octal_escapes_of_Java() => Assert.Equal(
        "Az\u00019 0", JaasEntry.Parse(@"a.Module required a='\101z\19\400';")!.Option("a"));

    [Fact]
    public void Brokers_use_the_listener_PLAINTEXT_by_default_as_in_Kafka() => Assert.Equal(
        "PLAINTEXT", Read("listeners=SASL_SSL://h:1,PLAINTEXT://h:2").Settings!.Security.InterBrokerName);

    [Fact]
    public void A_JAAS_entry_may_have_quotes_escapes_and_line_breaks()
    {
        var entry = JaasEntry.Parse("a.Module Required\n\tone = \"x;= \\\"y\\\\\" two='z' three=true ; ")!;

        Assert.Equal(
            ["one x;= \"y\\", "three true", "two z"],
            entry.Options.Select(static one => $"{one.Key} {one.Value}"));
    }

    private static SettingsReading Read(params string[] lines)
    {
        var given = new Dictionary<string, string>();
        string[] usual =
            ["listeners=SASL_SSL://h:1", "sasl.enabled.mechanisms=PLAIN", Jaas
                + "M required user_a=hunter2;"];
        foreach (var line in usual.Concat(lines))
        {
            given[line.Split('=')[0]] = line.Split('=', 2)[1];
        }
        return NodeSettingsReader.Read(given, "h");
    }
}
