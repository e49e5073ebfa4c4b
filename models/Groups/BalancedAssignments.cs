using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Models.Groups;

/// <summary>
/// Enumerates partition assignments. An assignment has a member number for each partition, or -1 for none.
/// The protocol does not prescribe an assignor, so the models try every balanced assignment.
/// </summary>
internal sealed class BalancedAssignments
{
    public const int NoMember = -1;

    // The balanced assignments, indexed by the bit set of members.
    private readonly ImmutableArray<ImmutableArray<ImmutableArray<int>>> _fair;

    public BalancedAssignments(int members, int partitions)
    {
        None = [.. Enumerable.Repeat(NoMember, partitions)];
        _fair = [.. Enumerable.Range(0, 1 << members).Select(bits => Fair(new NumberSet((uint)bits)))];
    }

    public ImmutableArray<int> None { get; }

    public static NumberSet Of(ImmutableArray<int> owners, int member)
    {
        var mine = default(NumberSet);
        for (var partition = 0; partition < owners.Length; partition++)
        {
            mine = owners[partition] == member ? mine.With(partition) : mine;
        }
        return mine;
    }

    /// <summary>Transfers all partitions of one member to another.</summary>
    public static ImmutableArray<int> Rename(ImmutableArray<int> owners, int former, int member) =>
        [.. owners.Select(owner => owner == former ? member : owner)];

    /// <summary>
    /// Returns all assignments in which the members' partition counts differ by at most one.
    /// </summary>
    public ImmutableArray<ImmutableArray<int>> Among(NumberSet members) => _fair[(int)members.Bits];

    private ImmutableArray<ImmutableArray<int>> Fair(NumberSet members)
    {
        IEnumerable<ImmutableArray<int>> ways = [None];
        for (var partition = 0; partition < None.Length && members.Count > 0; partition++)
        {
            var index = partition;
            ways = ways.SelectMany(owners => members.All.Select(member => owners.SetItem(index, member)));
        }
        return [.. ways.Where(owners => IsFair(owners, members))];
    }

    private static bool IsFair(ImmutableArray<int> owners, NumberSet members)
    {
        var counts = members.All.Select(member => Of(owners, member).Count).DefaultIfEmpty(0).ToList();
        return counts.Max() - counts.Min() <= 1;
    }
}
