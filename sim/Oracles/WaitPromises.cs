using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>The two promises about a wait, which the checks of brokers and of the registry share.</summary>
internal static class WaitPromises
{
    public const string TooEarly = "too-early";
    public const string TooLate = "too-late";

    /// <summary>A timer has had its effect so soon after its time, unless the process is paused.</summary>
    public const long WakeMs = 100;

    /// <summary>Whether the node has run without a pause for so long that such waits are over.</summary>
    public static bool HasOutlasted(this SimNode node, Instant since, long waitsMs) =>
        node.Shard!.World.Now.MsSince(Instant.Max(since, node.PausedUntil))
            > NodeClock.MsAtMost(waitsMs) + WakeMs;
}
