using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The part of a request that concerns one group.</summary>
/// <param name="Group">The group id.</param>
/// <param name="Writes">Whether the request needs enough in-sync replicas.</param>
/// <param name="ErrorOf">Finds the group's error in the response; null if the response hides it.</param>
/// <param name="Apply">Takes the model's step.</param>
internal sealed record GroupCall(
    string Group, bool Writes, Func<IResponse, ErrorCode?> ErrorOf, Action<GroupModel, ExpectedReply> Apply)
{
    /// <summary>Whether the response also depends on other groups.</summary>
    public bool HasSiblings { get; private init; }

    public static IEnumerable<GroupCall> Of(IRequest request, short version) => request switch
    {
        JoinGroupRequest it => [Join(it)],
        SyncGroupRequest it => [Write<SyncGroupResponse>(
            it.GroupId, static told => told.ErrorCode, (model, reply) => model.Classic.Sync(it, reply))],
        HeartbeatRequest it => [Read<HeartbeatResponse>(
            it.GroupId, static told => told.ErrorCode, (model, reply) =>
                reply.Expect(model.Classic.Beat(it)))],
        LeaveGroupRequest it => [Write<LeaveGroupResponse>(
            it.GroupId, static told => told.ErrorCode, (model, reply) => model.Leave(it, reply))],
        ConsumerGroupHeartbeatRequest it => [Write<ConsumerGroupHeartbeatResponse>(
            it.GroupId, static told => told.ErrorCode, (model, reply) => model.Consumers.Beat(it, reply))],
        OffsetCommitRequest it => [Write<OffsetCommitResponse>(
            it.GroupId,
            static told => OffsetCommits.GroupError(OffsetCommits.ErrorsOf(told)),
            (model, reply) => model.Offsets.Commit(it, reply))],
        OffsetDeleteRequest it => [Write<OffsetDeleteResponse>(
            it.GroupId, static told => told.ErrorCode, (model, reply) => model.Offsets.Delete(it, reply))],
        OffsetFetchRequest it => Each(
            version < 8 ? [it.GroupId] : it.Groups.ConvertAll(static one => one.GroupId),
            (id, at) => Read<OffsetFetchResponse>(
                id,
                told => version < 2 ? told.Topics.FirstOrDefault()?.Partitions[0].ErrorCode
                    : version < 8 ? told.ErrorCode
                    : told.Groups[at].ErrorCode,
                (model, reply) => model.Reads.Fetch(it, at, reply))),
        DeleteGroupsRequest it => Each(
            [.. it.GroupsNames.Distinct()],
            (id, at) => Write<DeleteGroupsResponse>(
                id, told => told.Results[at].ErrorCode, (model, reply) => model.Offsets.DeleteGroup(reply))),
        DescribeGroupsRequest it => Each(it.Groups, (id, at) => Read<DescribeGroupsResponse>(
            id, told => told.Groups[at].ErrorCode, (model, reply) => model.Reads.DescribeClassic(at, reply))),
        ConsumerGroupDescribeRequest it => Each(it.GroupIds, (id, at) => Read<ConsumerGroupDescribeResponse>(
            id, told => told.Groups[at].ErrorCode, (model, reply) => model.Reads.Describe(at, reply))),
        _ => [],
    };

    public static GroupCall Listing(ListGroupsRequest request, string group) => Read<ListGroupsResponse>(
        group, static _ => null, (model, reply) => model.Reads.List(request, reply));

    /// <summary>Copies the metadata, because an immediate response releases the request's bytes.</summary>
    private static GroupCall Join(JoinGroupRequest join)
    {
        var protocols =
            join.Protocols.ConvertAll(static it => new MemberProtocol(it.Name, it.Metadata.ToArray()));
        return Write<JoinGroupResponse>(
            join.GroupId,
            static told => told.ErrorCode,
            (model, reply) => model.Join(ModelMember.Of(join, protocols, reply), join.ProtocolType, reply));
    }

    public static IEnumerable<GroupCall> Each(List<string> groups, Func<string, int, GroupCall> part) =>
        groups.Select((id, at) => part(id, at) with { HasSiblings = groups.Count > 1 });

    public static GroupCall Read<TResponse>(
        string group, Func<TResponse, ErrorCode?> errorOf, Action<GroupModel, ExpectedReply> apply) =>
        new(group, Writes: false, response => errorOf((TResponse)response), apply);

    public static GroupCall Write<TResponse>(
        string group, Func<TResponse, ErrorCode?> errorOf, Action<GroupModel, ExpectedReply> apply) =>
        Read(group, errorOf, apply) with { Writes = true };
}
