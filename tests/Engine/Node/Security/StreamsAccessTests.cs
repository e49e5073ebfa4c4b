using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>The permissions and the feature level that a streams group needs.</summary>
public sealed class StreamsAccessTests
{
    private const string Describe = """> StreamsGroupDescribe 0 {"groupIds":["app"]}""";

    private const string Join = """
        > StreamsGroupHeartbeat 0 {"groupId":"app","memberId":"m","rebalanceTimeoutMs":9999,"activeTasks":[],
        "standbyTasks":[],"warmupTasks":[],"topology":{"subtopologies":[{"subtopologyId":"0",
        "sourceTopics":["t"],"stateChangelogTopics":[{"name":"app-changelog"}]}]}}
        """;

    private static readonly Acl Group = new(AclResource.Group, "app", "User:guest", AclOperation.Read);
    private static readonly Acl Source = new(AclResource.Topic, "t", "User:guest", AclOperation.Describe);
    private static readonly Acl Changelog = Source with { Name = "app-changelog" };

    private readonly SecuredNode _node = new("group.streams.initial.rebalance.delay.ms=0");

    [Theory]
    [InlineData(AclResource.Topic, "app-changelog")]
    [InlineData(AclResource.Cluster, Acl.ClusterName)]
    public void Internal_topics_are_created_only_for_a_member_who_may_create_them(
        AclResource type, string name)
    {
        var probe = new PermissionProbe(_node);
        probe.Prepare([Group, Source]);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, JoinTwice().ErrorCode);

        probe.Prepare([Group, Source, Changelog]);
        Assert.EndsWith(
            "User:guest needs the permission Create on Topic 'app-changelog'",
            Assert.Single(JoinTwice().Status!).StatusDetail);

        probe.Prepare([Group, Source, Changelog, new(type, name, "User:guest", AclOperation.Create)]);
        Assert.Single(JoinTwice().ActiveTasks!);
        Assert.Equal("Stable", Described().GroupState);

        probe.Prepare([Group, Source]);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Described().ErrorCode);
    }

    [Fact]
    public void The_feature_level_turns_streams_groups_off_and_on()
    {
        var cluster = new Acl(AclResource.Cluster, Acl.ClusterName, "User:guest", AclOperation.All);
        new PermissionProbe(_node).Prepare([Group, Source, Changelog, cluster]);

        SetLevel(0, upgradeType: 2);
        Assert.Contains("streams.version=1", JoinTwice().ErrorMessage);
        Assert.Equal(ErrorCode.UnsupportedVersion, Described().ErrorCode);

        SetLevel(1, upgradeType: 1);
        Assert.Single(JoinTwice().ActiveTasks!);
    }

    private void SetLevel(int level, int upgradeType) => _node.Ask<UpdateFeaturesResponse>($$"""
        > UpdateFeatures 1 {"featureUpdates":[
        {"feature":"streams.version","maxVersionLevel":{{level}},"upgradeType":{{upgradeType}}}]}
        """);

    private StreamsGroupDescribeResponseDescribedGroup Described() =>
        _node.Ask<StreamsGroupDescribeResponse>(Describe).Groups[0];

    /// <summary>The first heartbeat starts the creation of the topics.</summary>
    private StreamsGroupHeartbeatResponse JoinTwice()
    {
        _node.Ask<StreamsGroupHeartbeatResponse>(Join);
        _node.Bench.RunForMs(1_000);
        return _node.Ask<StreamsGroupHeartbeatResponse>(Join);
    }
}
