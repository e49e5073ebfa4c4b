using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>
/// The persistent state of a streams group (KIP-1071). The state changes only by applying records. Each key
/// is independent of the others, so a compacted log yields the same state.
/// </summary>
internal sealed class StreamsGroup(string id)
{
    /// <summary>
    /// Epoch 0 means a join, so a member that waits for the first assignment is in epoch 1.
    /// </summary>
    private const int FirstEpoch = 1;

    private readonly SortedDictionary<string, StreamsMember> _members = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Holding<StreamsTask>> _holdings = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ImmutableSortedSet<StreamsTask>> _targets =
        new(StringComparer.Ordinal);

    // The members that have each copy, assigned or pending revocation.
    private readonly SortedDictionary<StreamsTask, ImmutableList<string>> _holders = [];
    private StreamsGroupMetadataValue? _metadata;
    private StreamsGroupTargetAssignmentMetadataValue? _assignment;

    public string Id => id;

    /// <summary>The number of applied records, by which caches detect changes.</summary>
    public long Version { get; private set; }

    public int Epoch => _metadata?.Epoch ?? FirstEpoch;

    /// <summary>The inputs of the assignor in the current group epoch, besides the members.</summary>
    public StreamsInputs Inputs => _metadata is null ? default : StreamsRecords.Read(_metadata);

    /// <summary>The group epoch for which the target assignment was computed.</summary>
    public int AssignmentEpoch => _assignment?.AssignmentEpoch ?? FirstEpoch;

    /// <summary>The wall-clock time at which the target assignment was computed.</summary>
    public long AssignedMs => _assignment?.AssignmentTimestamp ?? 0;

    public StreamsTopology? Topology { get; private set; }

    /// <summary>The members, sorted by member id.</summary>
    public IReadOnlyCollection<StreamsMember> Members => _members.Values;

    public bool HasTargets => _targets.Values.Any(static target => target.Count > 0);

    public bool IsVoid => (_metadata, _assignment, Topology) is (null, null, null)
        && _members.Count + _holdings.Count + _targets.Count == 0;

    public StreamsMember? Find(string memberId) => _members.GetValueOrDefault(memberId);

    public Holding<StreamsTask> HoldingOf(string memberId) => _holdings.GetValueOrDefault(memberId) ?? new(
        0, 0, MemberState.Stable,
        ImmutableSortedDictionary<StreamsTask, int>.Empty, ImmutableSortedDictionary<StreamsTask, int>.Empty);

    public ImmutableSortedSet<StreamsTask> TargetOf(string memberId) =>
        _targets.GetValueOrDefault(memberId) ?? [];

    public bool IsReconciled(StreamsMember member) =>
        HoldingOf(member.Id) is { State: MemberState.Stable } holding && holding.Epoch == AssignmentEpoch;

    /// <summary>
    /// Whether the member must wait for a copy. An active task has one owner, and a process has one copy of
    /// a task.
    /// </summary>
    public bool IsTaken(StreamsTask task, StreamsMember member) =>
        (!task.IsStandby && HoldersOf(task).Remove(member.Id).Count > 0)
        || HoldersOf(task.Active).Concat(HoldersOf(task.Standby))
            .Any(other => other != member.Id && Find(other)?.ProcessId == member.ProcessId);

    /// <summary>Applies a record. A null value is a tombstone.</summary>
    public void Apply(ICoordinatorKey key, ICoordinatorValue? value)
    {
        Version++;
        switch (key)
        {
            case StreamsGroupMetadataKey:
                _metadata = (StreamsGroupMetadataValue?)value;
                break;
            case StreamsGroupTargetAssignmentMetadataKey:
                _assignment = (StreamsGroupTargetAssignmentMetadataValue?)value;
                break;
            case StreamsGroupTopologyKey:
                Topology = value is StreamsGroupTopologyValue topology ? new StreamsTopology(topology) : null;
                break;
            case StreamsGroupMemberMetadataKey { MemberId: var member }:
                _members.Put(member, StreamsRecords.Read(member, (StreamsGroupMemberMetadataValue?)value));
                break;
            case StreamsGroupTargetAssignmentMemberKey { MemberId: var member }:
                _targets.Put(member, StreamsRecords.Read((StreamsGroupTargetAssignmentMemberValue?)value));
                break;
            default:
                Hold(
                    ((StreamsGroupCurrentMemberAssignmentKey)key).MemberId,
                    StreamsRecords.Read((StreamsGroupCurrentMemberAssignmentValue?)value));
                break;
        }
    }

    private void Hold(string memberId, Holding<StreamsTask>? holding)
    {
        foreach (var task in HeldBy(memberId))
        {
            Invariant.Assert(HoldersOf(task).Contains(memberId));
            _holders.Put(task, HoldersOf(task).Remove(memberId) is [_, ..] others ? others : null);
        }
        _holdings.Put(memberId, holding);
        foreach (var task in HeldBy(memberId))
        {
            _holders[task] = HoldersOf(task).Add(memberId);
        }
    }

    private IEnumerable<StreamsTask> HeldBy(string memberId) =>
        HoldingOf(memberId).Assigned.Keys.Concat(HoldingOf(memberId).Revoking.Keys);

    private ImmutableList<string> HoldersOf(StreamsTask task) => _holders.GetValueOrDefault(task) ?? [];
}

/// <summary>A change of one of these values increments the group epoch.</summary>
/// <param name="TopicsHash">The hash of the topology's topics.</param>
/// <param name="ValidatedTopologyEpoch">The topology's epoch if its topics are ready, otherwise -1.</param>
/// <param name="StandbyReplicas">streams.num.standby.replicas, as the record has it.</param>
internal readonly record struct StreamsInputs(
    long TopicsHash, int ValidatedTopologyEpoch, string? StandbyReplicas);
