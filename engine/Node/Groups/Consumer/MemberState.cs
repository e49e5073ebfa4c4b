namespace Testbed.Node.Groups;

/// <summary>The reconciliation state of a member. The numeric values are stored in records.</summary>
public enum MemberState
{
    /// <summary>The member owns its whole target assignment.</summary>
    Stable = 0,

    /// <summary>The member was told to revoke partitions and has not acknowledged that yet.</summary>
    UnrevokedPartitions,

    /// <summary>Other members still own some partitions of this member's target assignment.</summary>
    UnreleasedPartitions,
}
