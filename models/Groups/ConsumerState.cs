using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Models.Groups;

/// <summary>One state of the KIP-848 group model: the coordinator's log and the consumers.</summary>
/// <param name="Log">The committed group state, followed by the state after each uncommitted record.</param>
/// <param name="Clients">The consumers' own views, indexed by member number.</param>
/// <param name="Sent">The offset commit in flight, or null if there is none.</param>
public sealed record ConsumerState(
    ImmutableArray<ConsumerContent> Log, ImmutableArray<ConsumerClient> Clients, SentCommit? Sent)
{
    /// <summary>The group state at the log end, including uncommitted records.</summary>
    public ConsumerContent Newest => Log[^1];

    internal bool IsKnown(int member) => Log.Any(content => content.Members[member].Epoch > 0);

    internal ConsumerState With(int member, ConsumerClient client) =>
        this with { Clients = Clients.SetItem(member, client) };
}
