namespace Testbed.Client;

/// <summary>
/// The identity that a member sends to the coordinator. The generation is -1 while the member is not in the
/// group, and the id is empty until one is assigned.
/// </summary>
internal readonly record struct GroupMember(string Id, int Generation, string? InstanceId)
{
    private const int NoGeneration = -1;

    /// <summary>The identity of a non-member, used to commit offsets for an empty group.</summary>
    public static GroupMember NonMember => new("", NoGeneration, null);

    public bool IsInGeneration => Generation != NoGeneration;

    /// <summary>
    /// Resets the generation but keeps the member id, which the coordinator may still know.
    /// </summary>
    public GroupMember Outside() => this with { Generation = NoGeneration };

    /// <summary>Resets the generation and the member id, which the coordinator no longer knows.</summary>
    public GroupMember Forgotten() => this with { Id = "", Generation = NoGeneration };
}
