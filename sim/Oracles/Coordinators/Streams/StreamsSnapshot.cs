using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>An immutable copy of the stored state of a streams group.</summary>
internal sealed record StreamsSnapshot(
    int Epoch,
    StreamsInputs Inputs,
    int AssignmentEpoch,
    long AssignedMs,
    StreamsGroupTopologyValue? Topology,
    ImmutableList<ThreadSnapshot> Members)
{
    /// <summary>The state before the first record.</summary>
    public static StreamsSnapshot New => new(1, default, 1, 0, null, []);

    /// <summary>Everything but the topology, for comparisons.</summary>
    public string Text => $"epoch {Epoch} of {Inputs}, assignment {AssignmentEpoch} at {AssignedMs}; "
        + string.Join("; ", Members.Select(static it => it.Text));

    public static StreamsSnapshot? Of(StreamsGroup? group) => group is null or { IsVoid: true } ? null : new(
        group.Epoch, group.Inputs, group.AssignmentEpoch, group.AssignedMs, group.Topology?.Value,
        [.. group.Members.Select(
            it => new ThreadSnapshot(it, group.HoldingOf(it.Id), group.TargetOf(it.Id)))]);

    /// <summary>Recognises an unchanged group faster than <see cref="Text"/> does.</summary>
    public bool SharesPartsWith(StreamsSnapshot other) =>
        Members.SequenceEqual(other.Members) && (this with { Members = other.Members }) == other;

    public ThreadSnapshot? Find(string? memberId) => Members.Find(it => it.Profile.Id == memberId);

    public ThreadSnapshot? FindInstance(string? instanceId) =>
        instanceId is null ? null : Members.Find(it => it.Profile.InstanceId == instanceId);
}
