namespace Testbed.Tests.Interop;

/// <summary>A temporary fault of a node that leads partitions.</summary>
public enum LeaderFault
{
    /// <summary>SIGKILL; it is started again.</summary>
    Killed,

    /// <summary>SIGSTOP; it goes on when others lead, and believes for a moment that it still does.</summary>
    Held,

    /// <summary>It hears all others, and none hears it.</summary>
    Muted,

    /// <summary>Nothing comes to it or from it.</summary>
    CutOff,
}
