using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Groups;

namespace Testbed.Sim.Oracles;

/// <summary>One member in a <see cref="StreamsSnapshot"/>.</summary>
internal sealed record ThreadSnapshot(
    StreamsMember Profile, Holding<StreamsTask> Holding, ImmutableSortedSet<StreamsTask> Target)
{
    /// <summary>The copies that the member may be running.</summary>
    public IEnumerable<StreamsTask> Held => Holding.Assigned.Keys.Concat(Holding.Revoking.Keys);

    public string Text => $"{TextOf(Profile)} is {Holding.State} in {Holding.Epoch} after "
        + $"{Holding.PreviousEpoch}, has [{TextOf(Holding.Assigned)}], revokes [{TextOf(Holding.Revoking)}], "
        + $"is to have [{string.Join(", ", Target)}]";

    public static string TextOf(StreamsMember it) => $"{it.Id} ({it.ProcessId} {it.Endpoint} {it.RackId} "
        + $"{it.ClientId} {it.ClientHost} {it.RebalanceTimeoutMs} {it.TopologyEpoch} "
        + $"{string.Concat(it.Tags)}{it.InstanceId})";

    /// <summary>Only active tasks have an assignment epoch.</summary>
    private static string TextOf(ImmutableSortedDictionary<StreamsTask, int> tasks) =>
        string.Join(", ", tasks.Select(static it => it.Key.IsStandby ? $"{it.Key}" : $"{it.Key}@{it.Value}"));
}
