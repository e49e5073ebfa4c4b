namespace Testbed.Sim;

/// <summary>Whether a crash hits only the process or the whole machine.</summary>
public enum CrashKind
{
    /// <summary>Only the process dies. Its writes survive, and the kernel closes its connections.</summary>
    Process,

    /// <summary>
    /// The machine loses power. Unsynced data may be lost or torn. Peers get no reset until they send to the
    /// restarted machine.
    /// </summary>
    PowerCut,
}
