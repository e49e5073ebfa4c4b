using System.Linq;
using Testbed.Node.Controller;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Settings that change while a broker runs: which holds, and what it does.</summary>
public sealed class DynamicConfigTests
{
    private const string MaxMessage = "message.max.bytes";

    private readonly NodeBench _bench = new(1, "message.max.bytes=900");
    private readonly RawClient _client;

    public DynamicConfigTests()
    {
        _client = _bench.Connect();
        _bench.CreateTopic(_client, "t");
    }

    [Fact]
    public void The_nearest_layer_holds_and_the_others_stand_behind_it()
    {
        Assert.Equal("900 StaticBrokerConfig, 1048588 DefaultConfig", Describe());
        Set("", "800");
        Assert.Equal(
            "800 DynamicDefaultBrokerConfig, 900 StaticBrokerConfig, 1048588 DefaultConfig", Describe());
        Set("1", "700");
        Assert.Equal(
            "700 DynamicBrokerConfig, 800 DynamicDefaultBrokerConfig, 900 StaticBrokerConfig, "
                + "1048588 DefaultConfig",
            Describe());
        Set("1", null);
        Set("", null);
        Assert.Equal("900 StaticBrokerConfig, 1048588 DefaultConfig", Describe());
    }

    [Fact]
    public void Topics_follow_what_their_broker_is_given_at_once_and_after_a_restart()
    {
        Assert.Equal(ErrorCode.None, Produce(_client));
        Set("", "100");
        Assert.Equal(ErrorCode.MessageTooLarge, Produce(_client));
        _bench.Crash(CrashKind.Process);
        var client = _bench.Connect();
        Assert.Equal(ErrorCode.MessageTooLarge, Produce(client));
    }

    [Fact]
    public void A_setting_that_no_broker_would_enforce_is_refused()
    {
        Assert.Equal(ErrorCode.InvalidConfig, Alter("", "max.connections.per.ip.overrides", "a.example:0"));
        Assert.Equal(ErrorCode.None, Alter("", "max.connections.per.ip.overrides", "10.0.0.1:0"));
    }

    [Theory]
    [InlineData("super.users", "User:a")]
    [InlineData("allow.everyone.if.no.acl.found", "false")]
    [InlineData("sasl.enabled.mechanisms", "PLAIN")]
    [InlineData("ssl.client.auth", "required")]
    [InlineData("listener.security.protocol.map", "PLAINTEXT:SSL")]
    [InlineData("listener.name.plaintext.plain.sasl.jaas.config", "M required user_a=b;")]
    [InlineData("listener.name.plaintext.ssl.client.auth", "required")]
    [InlineData("listener.name.plaintext.max.connections", "few")]
    [InlineData("listener.name.PLAINTEXT.max.connections", "5")]
    [InlineData("listener.name.missing.max.connections", "5")]
    public void A_restriction_that_the_running_broker_would_not_apply_is_refused(string name, string value)
    {
        Assert.Equal(ErrorCode.InvalidRequest, Alter("1", name, value));
        Assert.Equal(ErrorCode.None, Alter("1", "listener.name.plaintext.max.connections", "5"));
    }

    private ErrorCode Produce(RawClient client) =>
        _bench.Ask<ProduceResponse>(client, _bench.Produce("t", new string('x', 200)), 9)
            .Responses[0].PartitionResponses[0].ErrorCode;

    private void Set(string broker, string? value) =>
        Assert.Equal(ErrorCode.None, Alter(broker, MaxMessage, value));

    private ErrorCode Alter(string broker, string name, string? value)
    {
        var resource = new IncrementalAlterConfigsRequestAlterConfigsResource
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = broker,
            Configs =
            [
                new IncrementalAlterConfigsRequestAlterableConfig
                {
                    Name = name,
                    ConfigOperation = (sbyte)(value is null ? ConfigOperation.Delete : ConfigOperation.Set),
                    Value = value,
                },
            ],
        };
        var request = new IncrementalAlterConfigsRequest { Resources = [resource] };
        return _bench.Ask<IncrementalAlterConfigsResponse>(_client, request, 1).Responses[0].ErrorCode;
    }

    private string Describe()
    {
        var resource = new DescribeConfigsRequestResource
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = "1",
            ConfigurationKeys = [MaxMessage],
        };
        var request = new DescribeConfigsRequest { Resources = [resource], IncludeSynonyms = true };
        var entry = _bench.Ask<DescribeConfigsResponse>(_client, request, 4).Results[0].Configs[0];
        Assert.Equal(entry.Value, entry.Synonyms[0].Value);
        return string.Join(", ", entry.Synonyms.Select(static synonym =>
            $"{synonym.Value} {(Testbed.Node.Settings.ConfigSource)synonym.Source}"));
    }
}
