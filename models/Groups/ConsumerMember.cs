namespace Testbed.Models.Groups;

/// <summary>The coordinator's view of a member.</summary>
/// <param name="Epoch">The member epoch, or 0 if the consumer is not a member.</param>
/// <param name="Assigned">The partitions that the member may read.</param>
/// <param name="Revoking">The partitions whose revocation the member has yet to acknowledge.</param>
public readonly record struct ConsumerMember(int Epoch, NumberSet Assigned, NumberSet Revoking)
{
    /// <summary>The partitions that must not be given to another member.</summary>
    internal NumberSet Kept => Assigned.Union(Revoking);
}
