using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The names of event kinds in trace lines. The leading dot distinguishes them from trace events that nodes
/// emit.
/// </summary>
internal static class SimEventNames
{
    public static string Of(SimEventKind kind)
    {
        switch (kind)
        {
            case SimEventKind.World:
                return ".world";
            case SimEventKind.Boot:
                return ".boot";
            case SimEventKind.Post:
                return ".post";
            case SimEventKind.Timer:
                return ".timer";
            case SimEventKind.Network:
                return ".network";
            case SimEventKind.Disk:
                return ".disk";
            default:
                throw new InvariantException($"no such kind of event: {(int)kind}");
        }
    }
}
