using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Tests.Engine.Node.Transcripts;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>
/// Sends the requests of permissions.txt as the user guest under many sets of ACLs, and rewrites the file's
/// other lines from the responses. It runs against the simulated node and against Apache Kafka.
/// <code>
/// = ...        the response to a user without any permission, without messages and addresses
/// exists       that response differs if the resources do not exist
/// denied       the single denials that fail the request of a user who may do all else, with the error
/// allowed      the single permissions that change the error of a user who may do nothing else
/// </code>
/// </summary>
internal sealed partial class PermissionProbe(IProbedNode node)
{
    public const string Login = "\0guest\0secret";

    private static readonly ErrorCode[] Denials =
    [
        ErrorCode.TopicAuthorizationFailed, ErrorCode.GroupAuthorizationFailed,
        ErrorCode.ClusterAuthorizationFailed,
        ErrorCode.TransactionalIdAuthorizationFailed, ErrorCode.DelegationTokenAuthorizationFailed,
    ];

    private static readonly Acl[] Single =
    [
        .. Of(AclResource.Topic, "Read Write Create Delete Alter Describe DescribeConfigs AlterConfigs"),
        .. Of(AclResource.Group, "Read Delete Describe DescribeConfigs AlterConfigs"),
        .. Of(AclResource.TransactionalId, "Write Describe"),
        .. Of(AclResource.Cluster,
            "Create Delete Alter Describe ClusterAction DescribeConfigs AlterConfigs IdempotentWrite"),
        .. Of(AclResource.User, "CreateTokens"),
    ];

    public static string[] Recorded { get; } = File.ReadAllLines(
        Path.Combine(RepositoryFolder.Root, "tests", "Engine", "Node", "Security", "permissions.txt"));

    /// <summary>The requests of the file, each with its continuation lines.</summary>
    public static IReadOnlyList<string> Requests { get; } =
        [.. RequestLines().Matches(string.Join('\n', Recorded)).Select(static match => match.Value)];

    /// <summary>The id of the topic that <see cref="Prepare"/> has created.</summary>
    public Uuid TopicId { get; private set; }

    /// <summary>The settings of a node whose listeners GUEST and CGUEST need a login.</summary>
    public static string[] Settings(string host, int port, int controllerPort) =>
    [
        $"listeners=PLAINTEXT://{host}:{port},GUEST://{host}:{port + 1},"
            + $"CONTROLLER://{host}:{controllerPort},CGUEST://{host}:{controllerPort + 1}",
        $"advertised.listeners=PLAINTEXT://{host}:{port},GUEST://{host}:{port + 1}",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,"
            + "GUEST:SASL_PLAINTEXT,CGUEST:SASL_PLAINTEXT",
        "controller.listener.names=CONTROLLER,CGUEST",
        "sasl.enabled.mechanisms=PLAIN",
        .. new[] { "guest", "cguest" }.Select(static name => $"listener.name.{name}.plain.sasl.jaas.config="
            + "org.apache.kafka.common.security.plain.PlainLoginModule required user_guest=\"secret\";"),
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS",
        "delegation.token.secret.key=key",
        "share.coordinator.state.topic.num.partitions=1",
        "offsets.topic.num.partitions=1",
        "transaction.state.log.num.partitions=1",
    ];

    public static (IRequest Request, short Version) Parse(string line, IdNames names, long nowMs)
    {
        var parts = line.Split(' ', 4);
        return (new RequestJson(nowMs, names).Read(parts[1], parts[3]),
            short.Parse(parts[2], CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the lines of the file as this node makes them.</summary>
    public List<string> Run()
    {
        var none = Pass([]);
        var absent = Requests.Select(line => Send(Absent(line), new Uuid(7, 7))).ToList();
        var everything = Single.DistinctBy(static acl => acl.Resource)
            .Select(static acl => acl with { Operation = AclOperation.All });
        var denied = Array.ConvertAll(
            Single, acl => Pass([.. everything, acl with { Permission = AclPermission.Deny }]));
        var allowed = Array.ConvertAll(Single, acl => Pass([acl]));
        var lines = Recorded.TakeWhile(static line => line.Length > 0).ToList();
        foreach (var (index, request) in Requests.Index())
        {
            lines.AddRange(["", .. request.Split('\n'), .. none[index].Select(static line => $"= {line}")]);
            lines.AddRange(none[index].SequenceEqual(absent[index].Select(Present)) ? [] : ["exists"]);
            lines.AddRange(Summary("denied", denied, index, ""));
            lines.AddRange(Summary("allowed", allowed, index, DenialIn(none[index])));
        }
        return lines;
    }

    /// <summary>Creates the topic, the group and the transactional id, and sets the guest's ACLs.</summary>
    public void Prepare(Acl[] acls)
    {
        var created = (CreateTopicsResponse)Tell(
            """> CreateTopics 7 {"topics":[{"name":"t","numPartitions":1,"replicationFactor":1}]}""");
        TopicId = created.Topics[0].ErrorCode == ErrorCode.None ? created.Topics[0].TopicId : TopicId;
        Until("""> Fetch 17 {"topics":[{"topicId":"T","partitions":[{}]}]}""");
        Until("""> FindCoordinator 3 {"key":"g"}""");
        Until("""> FindCoordinator 3 {"key":"x","keyType":1}""");
        Until("""> OffsetCommit 9 {"groupId":"g","topics":[{"name":"t","partitions":[{}]}]}""");
        Until("""> InitProducerId 5 {"transactionalId":"x","transactionTimeoutMs":9999}""");
        const string All = """
            "resourceTypeFilter":1,"patternTypeFilter":1,"operation":1,"permissionType":1,
            "resourceNameFilter":null,"principalFilter":null,"hostFilter":null
            """;
        Tell($$"""> DeleteAcls 3 {"filters":[{{{All}}}]}""");
        WaitForAcls(0);
        node.Ask(ProbeDoor.Admin, new CreateAclsRequest { Creations = [.. acls.Select(Creation)] }, 3);
        WaitForAcls(acls.Length);

        void WaitForAcls(int count) => node.Until(() => count ==
            ((DescribeAclsResponse)Tell($$"""> DescribeAcls 3 {{{All}}}""")).Resources.Sum(
                static one => one.Acls.Count));
    }

    public List<List<string>> SendAll() => [.. Requests.Select(line => Send(line, TopicId))];

    /// <summary>Sends a request as a super user.</summary>
    public IResponse Tell(string line) => Ask(ProbeDoor.Admin, line, TopicId, out _)!;

    private List<List<string>> Pass(Acl[] acls)
    {
        Prepare(acls);
        return SendAll();
    }

    private void Until(string line) => node.Until(() =>
        !AnswerText.Of(Tell(line), new IdNames())
            .Any(static one => one.Contains("ErrorCode=", StringComparison.Ordinal)));

    private List<string> Send(string line, Uuid topicId) =>
        Ask(line[0] == '@' ? ProbeDoor.Controller : ProbeDoor.Broker, line, topicId, out var names)
            is { } response
            ? [.. AnswerText.Of(response, names).Select(static one => Varying().Replace(one, "").Trim())
                .Where(static one => one.Length > 0)]
            : ["closes"];

    private IResponse? Ask(ProbeDoor door, string line, Uuid topicId, out IdNames names)
    {
        names = new IdNames();
        var (request, version) = Parse(
            line.Replace("\"T\"", $"\"{names.Of(topicId)}\"", StringComparison.Ordinal), names, node.WallMs);
        return node.Ask(door, request, version);
    }

    private static string Absent(string line) => Existing().Replace(line, "\"no-${name}\"");

    private static string Present(string line) => line.Replace("=no-", "=", StringComparison.Ordinal);

    private static string DenialIn(List<string> lines) => string.Join('+', Denials
        .Where(code => lines.Exists(line => line.Contains($"={code}", StringComparison.Ordinal)))
        .Select(static code => (int)code));

    private static IEnumerable<string> Summary(
        string title, List<List<string>>[] passes, int request, string usual) => Single
        .Select((acl, index) => (Acl: acl, Error: DenialIn(passes[index][request])))
        .Where(one => one.Error != usual)
        .GroupBy(static one => one.Error)
        .Select(
            static group =>
                $"{string.Join(' ', group.Select(static one => $"{one.Acl.Resource}.{one.Acl.Operation}"))} "
                    + $"{group.Key}")
        .Select(line => $"{title} {line}".TrimEnd());

    private static IEnumerable<Acl> Of(AclResource type, string operations) =>
        operations.Split(' ').Select(name =>
        new Acl(type, type == AclResource.Cluster
            ? Acl.ClusterName
            : Acl.Wildcard, "User:guest", Enum.Parse<AclOperation>(name)));

    private static CreateAclsRequestAclCreation Creation(Acl acl) => new()
    {
        ResourceType = (sbyte)acl.Resource,
        ResourceName = acl.Name,
        ResourcePatternType = (sbyte)acl.Pattern,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = (sbyte)acl.Operation,
        PermissionType = (sbyte)acl.Permission,
    };

    [GeneratedRegex(@"^[>@] .*(\n  .*)*", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex RequestLines();

    [GeneratedRegex("\"(?<name>[tgx])\"", RegexOptions.None, 10_000)]
    private static partial Regex Existing();

    [GeneratedRegex(@" ?\b((ErrorMessage|Host|ClusterId)=(""[^""]*""|\S+)|Port=\S+)",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Varying();
}

/// <summary>The node that a <see cref="PermissionProbe"/> examines.</summary>
internal interface IProbedNode
{
    long WallMs { get; }

    /// <summary>Returns the response; null if the node closes the connection.</summary>
    IResponse? Ask(ProbeDoor door, IRequest request, short version);

    /// <summary>Lets time pass until the condition holds.</summary>
    void Until(Func<bool> condition);
}

/// <summary>
/// A super user's connection to the broker, or the guest's to the broker or the controller.
/// </summary>
internal enum ProbeDoor
{
    Admin,
    Broker,
    Controller,
}
