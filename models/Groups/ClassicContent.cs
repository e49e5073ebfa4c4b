using System.Collections.Immutable;

namespace Testbed.Models.Groups;

/// <summary>The group state that results from replaying the coordinator's log up to some record.</summary>
/// <param name="Generation">The generation id, or 0 before the first generation.</param>
/// <param name="Members">The members of this generation.</param>
/// <param name="Owners">For each partition, the member that it is assigned to.</param>
/// <param name="Offsets">For each partition, the number of the last offset commit, or 0 for none.</param>
public sealed record ClassicContent(
    int Generation, NumberSet Members, ImmutableArray<int> Owners, ImmutableArray<int> Offsets);
