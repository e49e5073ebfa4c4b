using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;
using EngineAdmin = Testbed.Client.Admin;
using EngineError = Testbed.Wire.ErrorCode;
using TopicPartition = Confluent.Kafka.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client that list, describe and delete groups.</summary>
internal static class GroupCalls
{
    public static Task<ListConsumerGroupsResult> ListConsumerGroups(
        this AdminCalls calls, ListConsumerGroupsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var (states, types) = (options.MatchStates?.ToList() ?? [], options.MatchTypes?.ToList() ?? []);
        if (states.HasDuplicates() || types.HasDuplicates() || types.Contains(ConsumerGroupType.Unknown))
        {
            throw Errors.Invalid("Name each state and each type once, and do not name the type Unknown.");
        }
        return calls.Link.Process.Begin(() => List(calls.Link, deadline), listed =>
        {
            listed.Error.ThrowIfFailed(listed.Message);
            var groups = listed.Value!
                .Where(static group => group.ProtocolType is "" or ConsumerProtocol.ProtocolType)
                .Select(static group => new ConsumerGroupListing
                {
                    GroupId = group.Id,
                    State = Parse<ConsumerGroupState>(group.State),
                    Type = Parse<ConsumerGroupType>(group.Type),
                    IsSimpleConsumerGroup = group.ProtocolType.Length == 0,
                })
                .Where(group => states.Count == 0 || states.Contains(group.State))
                .Where(group => types.Count == 0 || types.Contains(group.Type));
            return new ListConsumerGroupsResult { Valid = [.. groups] };
        });
    }

    /// <summary>Describes the group with this id if it exists, or all groups if the id is null.</summary>
    public static List<GroupInfo> ListGroups(this AdminCalls calls, string? id, TimeSpan timeout)
    {
        var (link, deadline) = (calls.Link, calls.Link.Enter(timeout));
        var listed = link.Process.Call(() => List(link, deadline));
        listed.Error.ThrowIfFailed(listed.Message);
        return listed.Value!.Where(one => id is null || one.Id == id).ToList().ConvertAll(listing =>
        {
            var coordinator = new CoordinatorLink(link.Cluster, listing.Id);
            var reply =
                link.Process.Call(() => calls.AskClassic(coordinator, withOperations: false, deadline));
            var (group, node) = (AdminCalls.ResponseOf(reply).Groups[0], NodeOf(link, coordinator));
            return new GroupInfo(
                new BrokerMetadata(node.Id, node.Host, node.Port),
                group.GroupId,
                group.ErrorCode.OfBroker(),
                group.GroupState,
                group.ProtocolType,
                group.ProtocolData,
                group.Members.ConvertAll(static one => new GroupMemberInfo(
                    one.MemberId,
                    one.ClientId,
                    one.ClientHost,
                    one.MemberMetadata.ToArray(),
                    one.MemberAssignment.ToArray())));
        });
    }

    public static Task<DescribeConsumerGroupsResult> DescribeGroups(
        this AdminCalls calls, IEnumerable<string> groups, DescribeConsumerGroupsOptions options)
    {
        calls.Link.Enter();
        var ids = groups.Select(Arguments.Name).NotEmpty();
        var (deadline, withOperations) =
            (calls.Enter(options.RequestTimeout), options.IncludeAuthorizedOperations);
        return ids.HasDuplicates()
            ? AdminCalls.Invalid<DescribeConsumerGroupsResult>("Name each group once.")
            : calls.Link.Process.Begin(
                () => AdminCalls.Each(ids, id => calls.Describe(id, withOperations, deadline)),
                static found => new DescribeConsumerGroupsResult
                {
                    ConsumerGroupDescriptions = found.OrThrow(
                        static one => one.Error,
                        static all =>
                            new DescribeConsumerGroupsException(new() { ConsumerGroupDescriptions = all })),
                });
    }

    public static Task DeleteGroups(this AdminCalls calls, IList<string> groups, DeleteGroupsOptions options)
    {
        var (cluster, deadline) = (calls.Link.Cluster, calls.Enter(options.RequestTimeout));
        var ids = groups.Select(Arguments.Name).ToList();
        Arguments.RefuseOperationTimeout(options.OperationTimeout);
        calls.Link.Host.Cluster.OnDeletingOffsets();
        return ids.Count == 0 || ids.HasDuplicates()
            ? AdminCalls.Invalid<bool>("Name one or more different groups.")
            : calls.Link.Process.Begin(
                () => AdminCalls.Each(
                    ids, id => new EngineAdmin(cluster).DeleteGroup(id, cluster.LeftMs(deadline))),
                static results => results
                    .Select(static one =>
                        new DeleteGroupReport { Group = one.Id, Error = one.Error.ToConfluent() })
                    .OrThrow(static one => one.Error, static all => new DeleteGroupsException(all)));
    }

    private static EngineTask<AdminResult<IReadOnlyList<GroupListing>>> List(
        ClientLink link, Instant deadline) =>
        new EngineAdmin(link.Cluster).ListGroups(link.Cluster.LeftMs(deadline));

    private static EngineTask<CoordinatorOutcome<DescribeGroupsResponse>> AskClassic(
        this AdminCalls calls, CoordinatorLink coordinator, bool withOperations, Instant deadline) =>
        calls.ToCoordinator<DescribeGroupsResponse>(
            coordinator,
            new DescribeGroupsRequest
            {
                Groups = [coordinator.GroupId], IncludeAuthorizedOperations = withOperations,
            },
            deadline,
            static response => response.Groups[0].ErrorCode);

    /// <summary>Asks for a group of the consumer protocol first, and then for a classic group.</summary>
    private static async EngineTask<ConsumerGroupDescription> Describe(
        this AdminCalls calls, string id, bool withOperations, Instant deadline)
    {
        var coordinator = new CoordinatorLink(calls.Link.Cluster, id);
        var reply = await calls.ToCoordinator<ConsumerGroupDescribeResponse>(
            coordinator,
            new ConsumerGroupDescribeRequest
            {
                GroupIds = [id], IncludeAuthorizedOperations = withOperations,
            },
            deadline,
            static response => response.Groups[0].ErrorCode);
        var error = reply.Response?.Groups[0].ErrorCode ?? reply.Error;
        var found = error == EngineError.None ? Description(reply.Response!.Groups[0]) : null;
        found?.With("GroupType", ConsumerGroupType.Consumer);
        if (error is EngineError.GroupIdNotFound or EngineError.UnsupportedVersion)
        {
            var classic = await calls.AskClassic(coordinator, withOperations, deadline);
            error = classic.Response?.Groups[0].ErrorCode ?? classic.Error;
            found = error == EngineError.None ? Description(classic.Response!.Groups[0]) : null;
            found?.With("GroupType", ConsumerGroupType.Classic);
        }
        found?.Coordinator = NodeOf(calls.Link, coordinator);
        found ??= new ConsumerGroupDescription { Members = [] };
        (found.GroupId, found.Error) = (id, AdminCalls.ErrorOf(error));
        return found;
    }

    private static ConsumerGroupDescription Description(DescribeGroupsResponseDescribedGroup group) => new()
    {
        State = Parse<ConsumerGroupState>(group.GroupState),
        IsSimpleConsumerGroup = group.ProtocolType.Length == 0,
        PartitionAssignor = group.ProtocolData,
        AuthorizedOperations = AdminCalls.Operations(group.AuthorizedOperations),
        Members = group.Members.ConvertAll(static member => new MemberDescription
        {
            ConsumerId = member.MemberId,
            GroupInstanceId = member.GroupInstanceId,
            ClientId = member.ClientId,
            Host = member.ClientHost,
            Assignment = new()
            {
                TopicPartitions = ConsumerProtocol.ReadAssignment(member.MemberAssignment)?.ToConfluent(),
            },
        }),
    };

    private static ConsumerGroupDescription Description(ConsumerGroupDescribeResponseDescribedGroup group) =>
        new()
        {
            State = Parse<ConsumerGroupState>(group.GroupState),
            PartitionAssignor = group.AssignorName,
            AuthorizedOperations = AdminCalls.Operations(group.AuthorizedOperations),
            Members = group.Members.ConvertAll(static member => new MemberDescription
            {
                ConsumerId = member.MemberId,
                GroupInstanceId = member.InstanceId,
                ClientId = member.ClientId,
                Host = member.ClientHost,
                Assignment = new() { TopicPartitions = PartitionsOf(member.Assignment) },
            }.With(
                "TargetAssignment",
                new MemberAssignment { TopicPartitions = PartitionsOf(member.TargetAssignment) })),
        };

    /// <summary>Sets a property that older versions of Confluent.Kafka lack.</summary>
    private static T With<T>(this T target, string property, object value)
    {
        typeof(T).GetProperty(property)?.SetValue(target, value);
        return target;
    }

    private static List<TopicPartition> PartitionsOf(ConsumerGroupDescribeResponseAssignment assignment) =>
    [
        .. assignment.TopicPartitions.SelectMany(
            static topic => topic.Partitions,
            static (topic, index) => new TopicPartition(topic.TopicName, index)),
    ];

    private static Confluent.Kafka.Node NodeOf(ClientLink link, CoordinatorLink coordinator)
    {
        _ = link.Cluster.Metadata.TryAddress(coordinator.Node, out var address);
        return new() { Id = coordinator.Node.Value, Host = address.Host, Port = address.Port };
    }

    private static T Parse<T>(string name)
        where T : struct => Enum.TryParse<T>(name, ignoreCase: true, out var value) ? value : default;
}
