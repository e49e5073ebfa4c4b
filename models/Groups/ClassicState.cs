using System.Collections.Immutable;

namespace Testbed.Models.Groups;

/// <summary>One state of the classic group model: the coordinator, its log and the consumers.</summary>
/// <param name="Log">The committed group state, followed by the state after each uncommitted record.</param>
/// <param name="Phase">The group's phase at the coordinator.</param>
/// <param name="Generation">
/// The current generation. It is ahead of the log until the assignment is written.
/// </param>
/// <param name="Members">The members that the coordinator knows.</param>
/// <param name="Joined">The members that have joined the next generation.</param>
/// <param name="Clients">The consumers' own views, indexed by member number.</param>
/// <param name="Sent">The offset commit in flight, or null if there is none.</param>
/// <param name="Acknowledged">For each partition, the number of the last acknowledged offset commit.</param>
/// <param name="Commits">The number of offset commits sent so far.</param>
public sealed record ClassicState(
    ImmutableArray<ClassicContent> Log,
    ClassicPhase Phase,
    int Generation,
    NumberSet Members,
    NumberSet Joined,
    ImmutableArray<ClassicClient> Clients,
    SentCommit? Sent,
    ImmutableArray<int> Acknowledged,
    int Commits)
{
    /// <summary>The group state at the log end, including uncommitted records.</summary>
    public ClassicContent Newest => Log[^1];

    internal ClassicState With(int member, ClassicClient client) =>
        this with { Clients = Clients.SetItem(member, client) };
}
