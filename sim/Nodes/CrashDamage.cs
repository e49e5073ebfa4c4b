namespace Testbed.Sim;

/// <summary>Forces one kind of damage to unsynced data in a power cut. All other damage is random.</summary>
public enum CrashDamage
{
    /// <summary>All damage is random.</summary>
    Drawn,

    /// <summary>The last sector of every file with unsynced bytes holds garbage.</summary>
    TornSectors,

    /// <summary>All unsynced changes of directory entries are lost.</summary>
    LostNames,
}
