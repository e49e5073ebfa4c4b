using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>
/// Increments the epoch of a streams group when the assignor's inputs change, and computes the target
/// assignment when it is due.
/// </summary>
internal sealed class StreamsTargets(StreamsGroup group, IGroupHost host)
{
    private readonly StreamsTopology _unknown = new(new());    // damage to the log can remove the topology
    private readonly Dictionary<string, TaskOffsets> _offsets = [];
    private TopologyLayout? _layout;
    private long _topicsVersion;
    private Instant _delayEnd;

    public StreamsSettings Settings => new(host.SettingsOf(group.Id));

    public TopologyLayout Layout
    {
        get
        {
            var topology = group.Topology ?? _unknown;
            if (_layout?.Topology != topology || _topicsVersion != host.Topics.Version)
            {
                var hash = TopicsHash.Of(topology.Topics, host.Topics);
                _topicsVersion = host.Topics.Version;
                _layout = _layout?.Topology == topology && _layout.TopicsHash == hash
                    ? _layout
                    : new TopologyLayout(topology, host.Topics, hash);
            }
            return _layout;
        }
    }

    /// <summary>The time of the next target assignment; Never if the current one is up to date.</summary>
    public Instant Due =>
        group.Epoch <= group.AssignmentEpoch ? Instant.Never
        : group.Members.Count == 0 ? host.Now
        : host.Now < _delayEnd ? _delayEnd
        : group.HasTargets
            ? host.Now.PlusMs(TargetAssignment.LeftMs(host, group.AssignedMs, Settings.AssignmentIntervalMs))
        : host.Now;

    /// <summary>Lets the first assignment wait for more members, because moving state is costly.</summary>
    public void OnFirstMember() => _delayEnd = host.Now.PlusMs(Settings.InitialDelayMs);

    public TaskOffsets OffsetsOf(string memberId) => _offsets.GetValueOrDefault(memberId) ?? TaskOffsets.None;

    public void NoteOffsets(StreamsGroupHeartbeatRequest request)
    {
        if ((request.TaskOffsets ?? request.TaskEndOffsets) is not null)
        {
            _offsets[request.MemberId] = OffsetsOf(request.MemberId).With(request, Layout);
        }
    }

    public void ForgetOffsets(string memberId) => _offsets.Remove(memberId);

    /// <summary>
    /// An empty group ignores topics and settings, because the time of its last assignment starts the
    /// retention of its offsets.
    /// </summary>
    public void Update(bool haveMembersChanged, GroupChanges changes)
    {
        if (haveMembersChanged || (group.Members.Count > 0 && Inputs() != group.Inputs))
        {
            changes.Add(StreamsRecords.NextEpoch(group, Inputs()));
            Invariant.Assert(group.Inputs == Inputs());
        }
        if (Due <= host.Now)
        {
            Assign(changes);
        }
    }

    private StreamsInputs Inputs() => new(
        Layout.TopicsHash,
        Layout.Obstacle is null ? Layout.Topology.Value.Epoch : -1,
        $"{Settings.StandbyReplicas}");

    /// <summary>Returns the indexes of the members that report a task's state, the newest first.</summary>
    private ILookup<StreamsTask, int> Reporters() => group.Members
        .SelectMany((member, index) => OffsetsOf(member.Id).Restored.Select(state => (state, index)))
        .OrderByDescending(static it => it.state.Offset)
        .ToLookup(it => new StreamsTask(it.state.SubtopologyId, it.state.Partition), it => it.index);

    private void Assign(GroupChanges changes)
    {
        Invariant.Assert(group.Epoch > group.AssignmentEpoch);
        var targets = StickyTaskAssignor.Assign(
            [.. group.Members.Select(member => (member.ProcessId, group.TargetOf(member.Id)))],
            Reporters(),
            Layout,
            Settings.StandbyReplicas);
        foreach (var (member, target) in group.Members.Zip(targets))
        {
            if (!group.TargetOf(member.Id).SetEquals(target))
            {
                changes.Add(StreamsRecords.Target(group.Id, member.Id, target));
            }
        }
        changes.Add(StreamsRecords.AssignmentEpoch(group, host.WallMs));
        Invariant.Assert(group.Epoch == group.AssignmentEpoch);
    }
}
