using System.Linq;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Tests how ACLs combine, and that a change of them reaches sessions and subscriptions.</summary>
public sealed class AuthorizerTests
{
    private const string Fetch =
        """> Fetch 12 {"sessionEpoch":0,"topics":[{"topic":"t","partitions":[{}]}]}""";

    private static readonly Acl Reads = new(AclResource.Topic, "t", "User:guest", AclOperation.Read);
    private static readonly Acl Denied = Reads with { Permission = AclPermission.Deny };

    public static TheoryData<bool, bool, Acl[]> Rules => new()
    {
        { false, false, [] },
        { true, true, [] },
        { true, true, [Reads with { Name = "other" }] },
        { false, true, [Reads with { Principal = "User:other" }] },
        { true, false, [Reads with { Principal = "User:*" }] },
        { false, false, [Reads with { Principal = "Group:guest" }] },
        { true, false, [Reads with { Name = "*" }] },
        { false, false, [Reads with { Name = "*", Pattern = AclPattern.Prefixed }] },
        { true, false, [Reads with { Pattern = AclPattern.Prefixed }] },
        { false, false, [Reads with { Name = "tt", Pattern = AclPattern.Prefixed }] },
        { false, false, [Reads with { Resource = AclResource.Group }] },
        { false, false, [Reads with { Host = "10.0.0.9" }] },
        { false, false, [Reads, Denied with { Pattern = AclPattern.Prefixed }] },
        { true, false, [Reads, Denied with { Host = "10.0.0.9" }] },
        { true, false, [Reads, Denied with { Operation = AclOperation.Describe }] },
    };

    [Theory]
    [MemberData(nameof(Rules))]
    public void A_read_is_decided_as_by_the_StandardAuthorizer(bool isAllowed, bool isOpen, Acl[] acls)
    {
        var node = new SecuredNode($"allow.everyone.if.no.acl.found={isOpen}");
        new PermissionProbe(node).Prepare(acls);

        Assert.Equal(
            isAllowed ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed,
            ErrorOf(node.Ask<FetchResponse>(Fetch)));
    }

    [Fact]
    public void A_fetch_session_loses_a_topic_with_the_permission()
    {
        var node = new SecuredNode();
        var probe = new PermissionProbe(node);
        probe.Prepare([Reads]);
        var session = node.Ask<FetchResponse>(Fetch).SessionId;

        probe.Prepare([]);

        var next = node.Ask<FetchResponse>($$"""> Fetch 12 {"sessionId":{{session}},"sessionEpoch":1}""");
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, ErrorOf(next));
    }

    [Fact]
    public void A_pattern_matches_only_the_topics_that_its_subscriber_may_describe()
    {
        const string Join = """
            > ConsumerGroupHeartbeat 1 {"groupId":"p","memberId":"m","rebalanceTimeoutMs":9999,
            "subscribedTopicRegex":"t.*","topicPartitions":[]}
            """;
        var node = new SecuredNode("group.consumer.assignment.interval.ms=0");
        var (probe, group) =
            (new PermissionProbe(node), Reads with { Resource = AclResource.Group, Name = "*" });
        int Assigned() => node.Ask<ConsumerGroupHeartbeatResponse>(Join).Assignment!.TopicPartitions.Count;

        probe.Prepare([group]);
        Assert.Equal(0, Assigned());
        probe.Prepare([group, Reads]);
        Assert.Equal(1, Assigned());
        node.Bench.CreateTopic(node.Client(ProbeDoor.Admin), "top-secret");
        Assert.Equal(1, Assigned());
        node.Bench.Restart();
        node.Bench.RunForMs(1_000);
        probe.Prepare([group]);
        Assert.Equal(0, Assigned());
    }

    [Fact]
    public void Lists_contain_only_what_the_user_may_describe()
    {
        var node = new SecuredNode();
        new PermissionProbe(node).Prepare([Reads with { Resource = AclResource.Group, Name = "g" }]);

        Assert.Equal("g", Assert.Single(node.Ask<ListGroupsResponse>("> ListGroups 5 {}").Groups).GroupId);
        Assert.Empty(
            node.Ask<OffsetFetchResponse>("""> OffsetFetch 7 {"groupId":"g","topics":null}""").Topics);
    }

    [Fact]
    public void A_topic_is_created_automatically_only_for_a_user_who_may_create_it()
    {
        const string Ask = """> Metadata 12 {"topics":[{"name":"mine"},{"name":"yours"}]}""";
        var node = new SecuredNode();
        new PermissionProbe(node).Prepare(
            [Reads with { Name = "*" }, Reads with { Name = "mine", Operation = AclOperation.Create }]);

        node.Ask<MetadataResponse>(Ask);
        node.Bench.RunForMs(1_000);

        Assert.Equal(
            [ErrorCode.None, ErrorCode.TopicAuthorizationFailed],
            node.Ask<MetadataResponse>(Ask).Topics.Select(static topic => topic.ErrorCode));
    }

    [Theory]
    [InlineData("::1", "0:0:0:0:0:0:0:1")]
    [InlineData("FE80::00a:0%eth0", "fe80:0:0:0:0:0:a:0")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    public void A_host_is_written_as_Java_writes_it(string host, string expected) =>
        Assert.Equal(expected, Requester.Of("a", host).Host);

    private static ErrorCode ErrorOf(FetchResponse response) => response.Responses[0].Partitions[0].ErrorCode;
}
