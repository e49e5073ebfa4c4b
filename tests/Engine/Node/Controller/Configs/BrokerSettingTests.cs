using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// Tests that dynamic settings of brokers and subscriptions are validated as in Kafka 4.3.1.
/// </summary>
public sealed class BrokerSettingTests
{
    private ControllerBench _bench = new(brokers: 2);

    [Theory]
    [InlineData("1")]
    [InlineData("")]
    public void Brokers_keep_settings_that_nobody_here_knows(string broker)
    {
        var resource = new ConfigResource(ConfigResourceType.Broker, broker);
        Assert.Equal(ErrorCode.None, Alter(resource, "my.plugin.url", "x"));
        Assert.Equal("x", _bench.Image.Configs(resource)["my.plugin.url"]);

        Assert.Equal(
            ErrorCode.InvalidConfig, Alter(resource, "my.plugin.url", "y", ConfigOperation.Append));
        Assert.Equal(ErrorCode.None, Alter(resource, "my.plugin.url", null));
        Assert.Empty(_bench.Image.Configs(resource).Remove("min.insync.replicas"));
    }

    [Theory]
    [InlineData("listeners", "PLAINTEXT://:1", ErrorCode.InvalidRequest)]
    [InlineData("listener.name.a.ssl.keystore.type", "JKS", ErrorCode.None)]
    [InlineData("ssl.keystore.type", "JKS", ErrorCode.InvalidRequest)]
    [InlineData("node.id", "7", ErrorCode.InvalidRequest)]
    public void What_has_to_do_with_listeners_is_set_for_one_broker_only(
        string name, string value, ErrorCode expected)
    {
        Assert.Equal(expected, Alter(Broker(1), name, value));
        Assert.Equal(ErrorCode.InvalidRequest, Alter(ConfigResource.Cluster, name, value));
        Assert.Equal(ErrorCode.None, Alter(ConfigResource.Cluster, name, null));
    }

    [Theory]
    [InlineData("num.io.threads", "8: 0- 3- 4+ 8+ 16+ 17-")]
    [InlineData("background.threads", "10: 4- 5+ 10+ 20+ 21-")]
    [InlineData("num.network.threads", "3: 0- 1+ 3+ 6+ 7-")]
    [InlineData("num.replica.fetchers", "1: 0- 1+ 2+ 3-")]
    [InlineData("num.recovery.threads.per.data.dir", "2: 0- 1+ 4+ 5-")]
    [InlineData("log.cleaner.threads", "1: 0- 1+ 2+ 3-")]
    public void Numbers_of_threads_double_or_halve_at_most(string name, string steps)
    {
        foreach (var step in steps.Split(' ')[1..])
        {
            var expected = step.EndsWith('+') ? ErrorCode.None : ErrorCode.InvalidRequest;
            foreach (var resource in new[] { Broker(1), ConfigResource.Cluster })
            {
                _bench = new ControllerBench(brokers: 2);
                Assert.Equal((step, expected), (step, Alter(resource, name, step[..^1])));
            }
        }
    }

    /// <summary>The check uses the effective value, whether set for the broker or for the cluster.</summary>
    [Fact]
    public void A_setting_that_is_taken_away_changes_the_number_too()
    {
        const string Name = "num.io.threads";
        Assert.Equal(ErrorCode.None, Alter(Broker(1), Name, "4"));
        Assert.Equal(ErrorCode.None, Alter(Broker(1), Name, "2"));
        Assert.Equal(ErrorCode.InvalidRequest, Alter(Broker(1), Name, null));
        Assert.Equal(ErrorCode.None, Alter(Broker(1), Name, "4"));
        Assert.Equal(ErrorCode.None, Alter(ConfigResource.Cluster, Name, "16"));
        Assert.Equal(ErrorCode.InvalidRequest, Alter(Broker(1), Name, null));
        Assert.Equal(ErrorCode.None, Alter(Broker(2), Name, "32"));
    }

    [Theory]
    [InlineData("interval.ms", "100", ErrorCode.None)]
    [InlineData("interval.ms", "99", ErrorCode.InvalidRequest)]
    [InlineData("interval.ms", "3600001", ErrorCode.InvalidRequest)]
    [InlineData("interval.ms", "often", ErrorCode.InvalidConfig)]
    [InlineData("metrics", "", ErrorCode.None)]
    [InlineData("metrics", "org.apache.kafka.producer., b", ErrorCode.None)]
    [InlineData("metrics", "a,,b", ErrorCode.InvalidConfig)]
    [InlineData("match", " client_id = a.* , client_source_port=9", ErrorCode.None)]
    [InlineData("match", "client_id=", ErrorCode.InvalidConfig)]
    [InlineData("match", "client_id", ErrorCode.InvalidConfig)]
    [InlineData("match", "client_id=a=b", ErrorCode.InvalidConfig)]
    [InlineData("match", "colour=red", ErrorCode.InvalidConfig)]
    [InlineData("speed", "5", ErrorCode.InvalidRequest)]
    [InlineData("speed", null, ErrorCode.None)]
    public void Subscriptions_are_checked_as_by_Kafka(string name, string? value, ErrorCode expected)
    {
        var subscription = new ConfigResource(ConfigResourceType.ClientMetrics, "m");
        Assert.Equal(expected, Alter(subscription, name, value));
        Assert.Equal(
            ErrorCode.InvalidConfig, Alter(subscription, name, "client_id=a", ConfigOperation.Append));
    }

    /// <summary>The expected results of java.util.regex were recorded from a Kafka broker.</summary>
    [Theory]
    [InlineData(true, @"a*+ ^* a{2} {2} ] () (?:a) (?i)a | (|a) []a] [^]a] [a[b]c] \Qa( \Q(\E* [a&&b] \1 $*")]
    [InlineData(true, @"a?? a?+ a} [(] \( (?<!a)b (?-i:a) [a-] [[:alpha:]] \p{Alpha} (?<n>a)")]
    [InlineData(false, @"* + ? a** a{ a{2}* a{x} a{99999999999} ) (?x (? (?<n>a a|* [] [a[b] a\ \y a+??")]
    [InlineData(false, @"(*a) (?#x) (?<1>a) #( (?z)a \ [\]")]
    public void Clients_are_matched_by_expressions_that_Java_reads(bool isValid, string expressions)
    {
        var subscription = new ConfigResource(ConfigResourceType.ClientMetrics, "m");
        foreach (var expression in expressions.Split(' '))
        {
            var code = Alter(subscription, "match", $"client_id={expression}");
            Assert.Equal((expression, isValid), (expression, code == ErrorCode.None));
        }
    }

    private static ConfigResource Broker(int id) => new(ConfigResourceType.Broker, $"{id}");

    private ErrorCode Alter(
        ConfigResource resource, string name, string? value, ConfigOperation operation = ConfigOperation.Set)
    {
        var wish = new IncrementalAlterConfigsRequestAlterConfigsResource
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Configs =
            [
                new IncrementalAlterConfigsRequestAlterableConfig
                {
                    Name = name,
                    Value = value,
                    ConfigOperation = (sbyte)(value is null ? ConfigOperation.Delete : operation),
                },
            ],
        };
        return _bench.Decide(draft => ConfigAlteration.Respond(
            draft, new IncrementalAlterConfigsRequest { Resources = [wish] })).Responses.Single().ErrorCode;
    }
}
