using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class ConfigAlterationTests
{
    private const string MinInSync = "min.insync.replicas";

    private readonly ControllerBench _bench = new(brokers: 3);

    public ConfigAlterationTests() => _bench.Create("t", [1, 2, 3]);

    [Fact]
    public void Settings_are_set_and_taken_away()
    {
        Assert.Equal(ErrorCode.None, Alter("t", Set("retention.ms", "5")));
        Assert.Equal("5", _bench.Image.Configs(Topic("t"))["retention.ms"]);

        Assert.Equal(ErrorCode.None, Alter("t", Change("retention.ms", ConfigOperation.Delete)));
        Assert.Empty(_bench.Image.Configs(Topic("t")));
    }

    [Fact]
    public void Lists_grow_and_shrink()
    {
        Alter("t", Change("cleanup.policy", ConfigOperation.Append, "compact"));
        Assert.Equal("delete,compact", _bench.Image.Configs(Topic("t"))["cleanup.policy"]);

        Alter("t", Change("cleanup.policy", ConfigOperation.Subtract, "delete"));
        Assert.Equal("compact", _bench.Image.Configs(Topic("t"))["cleanup.policy"]);

        var number = Change("retention.ms", ConfigOperation.Append, "5");
        Assert.Equal(ErrorCode.InvalidConfig, Alter("t", number));
    }

    [Fact]
    public void One_bad_setting_refuses_all_of_its_resource_and_no_other()
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                Resource("t", Set("retention.ms", "5"), Set("segment.bytes", "many")),
                Resource("nowhere", Set("retention.ms", "5")),
                new IncrementalAlterConfigsRequestAlterConfigsResource
                {
                    ResourceType = (sbyte)ConfigResourceType.Group,
                    ResourceName = "g",
                    Configs = [Set("consumer.session.timeout.ms", "50000")],
                },
            ],
        };

        var response = _bench.Decide(draft => ConfigAlteration.Respond(draft, request));

        Assert.Equal(
            [ErrorCode.InvalidConfig, ErrorCode.UnknownTopicOrPartition, ErrorCode.None],
            response.Responses.Select(static row => row.ErrorCode));
        Assert.Single(_bench.Records);
    }

    [Fact]
    public void The_old_request_takes_away_what_it_does_not_name()
    {
        Alter("t", Set("retention.ms", "5"));

        _bench.Decide(static draft => ConfigAlteration.Respond(draft, new AlterConfigsRequest
        {
            Resources =
            [
                new AlterConfigsRequestResource
                {
                    ResourceType = (sbyte)ConfigResourceType.Topic,
                    ResourceName = "t",
                    Configs = [new AlterConfigsRequestAlterableConfig { Name = "segment.ms", Value = "7" }],
                },
            ],
        }));

        Assert.Equal("segment.ms", Assert.Single(_bench.Image.Configs(Topic("t"))).Key);
    }

    /// <summary>From then on, records are committed that it does not have.</summary>
    [Fact]
    public void A_replica_is_eligible_no_more_when_the_isr_is_enough_without_it()
    {
        Alter("t", Set(MinInSync, "2"));
        _bench.AlterIsr([1, 2]);
        _bench.AlterIsr([1]);
        Assert.Equal("1 isr 1 elr 2", _bench.State());

        Alter("t", Set(MinInSync, "1"));

        Assert.Equal("1 isr 1", _bench.State());
    }

    /// <summary>It may still commit alone, which a replica that counts as eligible must not miss.</summary>
    [Fact]
    public void A_leader_that_does_not_know_that_more_replicas_are_needed_takes_none_out()
    {
        var before = _bench.Partition();
        Alter("t", Set(MinInSync, "2"));

        Assert.Equal(
            ErrorCode.InvalidUpdateVersion,
            _bench.AlterIsr([1], request =>
                request.Topics[0].Partitions[0].PartitionEpoch = before.PartitionEpoch));
        Assert.Equal(before.LeaderEpoch, _bench.Partition().LeaderEpoch);
        Assert.Equal(ErrorCode.None, _bench.AlterIsr([1]));
    }

    [Fact]
    public void Partitions_without_a_leader_get_one_when_losing_records_is_allowed()
    {
        _bench.AlterIsr([1]);
        _bench.Kill(1);
        Assert.Equal("-1 isr  elr 1 last 1", _bench.State());

        Alter("t", Set("unclean.leader.election.enable", "true"));

        Assert.Equal("2 isr 2 recovering", _bench.State());
    }

    [Theory]
    [InlineData("1", "2")]
    [InlineData("", null)]
    public void What_the_elr_is_reckoned_with_is_the_same_on_all_brokers(string broker, string? value)
    {
        var resource = Resource(
            broker,
            Change(MinInSync, value is null ? ConfigOperation.Delete : ConfigOperation.Set, value));
        resource.ResourceType = (sbyte)ConfigResourceType.Broker;

        var response = _bench.Decide(draft => ConfigAlteration.Respond(
            draft, new IncrementalAlterConfigsRequest { Resources = [resource] }));

        Assert.Equal(ErrorCode.InvalidConfig, response.Responses[0].ErrorCode);
    }

    private ErrorCode Alter(string topic, params IncrementalAlterConfigsRequestAlterableConfig[] changes) =>
        _bench.Decide(draft => ConfigAlteration.Respond(
            draft, new IncrementalAlterConfigsRequest { Resources = [Resource(topic, changes)] }))
            .Responses[0].ErrorCode;

    private static IncrementalAlterConfigsRequestAlterConfigsResource Resource(
        string name, params IncrementalAlterConfigsRequestAlterableConfig[] changes) => new()
    {
        ResourceType = (sbyte)ConfigResourceType.Topic,
        ResourceName = name,
        Configs = [.. changes],
    };

    private static IncrementalAlterConfigsRequestAlterableConfig Set(string name, string value) =>
        Change(name, ConfigOperation.Set, value);

    private static IncrementalAlterConfigsRequestAlterableConfig Change(
        string name, ConfigOperation operation, string? value = null) =>
        new() { Name = name, ConfigOperation = (sbyte)operation, Value = value };

    private static ConfigResource Topic(string name) => new(ConfigResourceType.Topic, name);
}
