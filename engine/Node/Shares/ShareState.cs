using System;
using System.Collections.Generic;
using System.Globalization;
using Testbed.Foundation;

namespace Testbed.Node.Shares;

/// <summary>The stored state of a share partition, or a change of that state.</summary>
/// <param name="StateEpoch">Increases when the group coordinator initializes the partition again.</param>
/// <param name="LeaderEpoch">The epoch of the partition's leader, which fences earlier leaders.</param>
/// <param name="StartOffset">All records below it are complete. Negative before the first fetch.</param>
internal sealed record ShareState(int StateEpoch, int LeaderEpoch, long StartOffset)
{
    /// <summary>Stands for an epoch, offset or count that is not given.</summary>
    public const int Unset = -1;

    public static ShareState None { get; } = new(0, 0, Unset);

    /// <summary>The complete records from the start offset on, which are no lag (KIP-1226).</summary>
    public int CompleteCount { get; init; } = Unset;

    public IReadOnlyList<ShareRange> Ranges { get; init; } = [];
}

/// <summary>Identifies a share partition, which is one share group's view of one partition.</summary>
internal readonly record struct ShareKey(string Group, Uuid Topic, int Partition) : IComparable<ShareKey>
{
    /// <summary>Whether the text has the form of <see cref="ToString"/>.</summary>
    public static bool IsValid(string text) =>
        text.Split(':') is [_, .., var topic, var partition]
        && Uuid.TryParse(topic, out _)
        && int.TryParse(partition, CultureInfo.InvariantCulture, out _);

    public int CompareTo(ShareKey other) => string.CompareOrdinal(Group, other.Group) is not 0 and var order
        ? order
        : (Topic, Partition).CompareTo((other.Topic, other.Partition));

    /// <summary>The key of FindCoordinator, whose hash chooses the share coordinator.</summary>
    public override string ToString() => $"{Group}:{Topic}:{Partition}";
}
