using System.Collections.Immutable;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// The immutable state of a topic. Look the topic up in the metadata image again to see later changes. A
/// topic id is never reused.
/// </summary>
public sealed record TopicImage(string Name, Uuid Id)
{
    /// <summary>The partitions, indexed by partition number.</summary>
    public ImmutableList<PartitionImage> Partitions { get; private init; } = [];

    /// <summary>Whether the partition exists. Use this to validate partition numbers from clients.</summary>
    public bool Has(int index) => index >= 0 && index < Partitions.Count;

    internal TopicImage With(PartitionImage partition)
    {
        Invariant.Assert(partition.Index <= Partitions.Count);
        return this with
        {
            Partitions = partition.Index == Partitions.Count
                ? Partitions.Add(partition)
                : Partitions.SetItem(partition.Index, partition),
        };
    }
}
