using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>Tests which of three brokers the admin client asks for settings, groups and brokers.</summary>
public sealed class AdminTests
{
    private const long TimeoutMs = 10_000;
    private readonly ClientWorld _world = new(brokerCount: 3);

    private FakeCluster Cluster => _world.Cluster;

    [Fact]
    public void Settings_of_a_broker_are_asked_of_that_broker()
    {
        Serve(ApiKey.DescribeConfigs, ask => new DescribeConfigsResponse
        {
            Results =
            [
                .. ask.As<DescribeConfigsRequest>().Resources.Select(resource =>
                    new DescribeConfigsResponseResult { ResourceName = resource.ResourceName }),
            ],
        });
        var described =
            Ask(admin => admin.DescribeConfigs(ConfigResourceKind.Broker, ["3", "", "2"], TimeoutMs));
        Assert.Equal(["3", "", "2"], described.Value!.Select(one => one.Name));
        var asked = Asked(ApiKey.DescribeConfigs);
        Assert.Equal((3, 2), (asked[0].Broker.Value, asked[2].Broker.Value));

        Ask(admin => admin.DescribeConfigs(ConfigResourceKind.Topic, ["a", "b"], TimeoutMs));
        Assert.Equal(4, Asked(ApiKey.DescribeConfigs).Count);
    }

    [Fact]
    public void A_broker_that_the_cluster_does_not_name_is_an_error_at_once()
    {
        Serve(ApiKey.IncrementalAlterConfigs, _ => new IncrementalAlterConfigsResponse());
        var outcome = Ask(admin =>
            admin.AlterConfigs(ConfigResourceKind.Broker, "9", [new AlterConfigOp("a", "1")], TimeoutMs));
        Assert.Equal(ErrorCode.BrokerNotAvailable, outcome.Error);
        Assert.Equal("the cluster has no broker 9 now", outcome.Message);
        Assert.Empty(Asked(ApiKey.IncrementalAlterConfigs));
    }

    [Fact]
    public void A_change_without_a_value_takes_the_setting_back()
    {
        Serve(ApiKey.IncrementalAlterConfigs, _ => new IncrementalAlterConfigsResponse
        {
            Responses = [new IncrementalAlterConfigsResponseAlterConfigsResourceResponse()],
        });
        var changes = new AlterConfigOp[] { new("a", "1"), new("b", null) };
        var outcome = Ask(admin => admin.AlterConfigs(ConfigResourceKind.Topic, "t", changes, TimeoutMs));
        Assert.Equal(("t", ErrorCode.None), (outcome.Value!.Name, outcome.Value.Error));
        var sent = Asked(ApiKey.IncrementalAlterConfigs)[0].As<IncrementalAlterConfigsRequest>();
        Assert.Equal(
            [("a", 0, "1"), ("b", 1, null)],
            sent.Resources[0].Configs.Select(it => (it.Name, (int)it.ConfigOperation, it.Value)));
    }

    [Fact]
    public void Groups_are_those_of_all_brokers()
    {
        Serve(ApiKey.ListGroups, ask => new ListGroupsResponse
        {
            Groups = [new ListGroupsResponseListedGroup { GroupId = $"g{9 - ask.Broker.Value}" }],
        });
        var groups = Ask(admin => admin.ListGroups(TimeoutMs)).Value!;
        Assert.Equal(["g6", "g7", "g8"], groups.Select(it => it.Id));
    }

    [Fact]
    public void Fenced_brokers_are_asked_for_only_where_they_are_told()
    {
        Serve(ApiKey.DescribeCluster, _ => new DescribeClusterResponse
        {
            ClusterId = "fake",
            Brokers = [new DescribeClusterResponseBroker { BrokerId = 2, Host = "b", Port = 1 }],
        });
        Cluster.Versions[ApiKey.DescribeCluster] = (0, 1);
        Assert.Single(Ask(admin => admin.DescribeCluster(TimeoutMs)).Value!.Brokers);
        var refused = Ask(admin => admin.DescribeCluster(TimeoutMs, withFenced: true));
        Assert.Equal(ErrorCode.UnsupportedVersion, refused.Error);
    }

    private void Serve(ApiKey key, Func<Ask, IResponse> answer)
    {
        var api = ApiCatalogue.Of(key);
        Cluster.Versions[key] = (api.LowestVersion, api.HighestStableVersion);
        Cluster.Intercept = ask => ask.Request.ApiKey == key ? Reply.With(answer(ask)) : null;
    }

    private List<Ask> Asked(ApiKey key) => Cluster.Asked.FindAll(ask => ask.Request.ApiKey == key);

    /// <summary>Asks with a client of its own.</summary>
    private AdminResult<T> Ask<T>(Func<Admin, EngineTask<AdminResult<T>>> question)
        where T : class
    {
        var client = _world.NewClient();
        var result = _world.Run(() => question(new Admin(client)));
        _world.Do(client.Close);
        return result;
    }
}
