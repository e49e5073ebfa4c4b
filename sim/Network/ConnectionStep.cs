namespace Testbed.Sim;

/// <summary>The tokens of the events that a <see cref="SimConnection"/> schedules.</summary>
internal static class ConnectionStep
{
    public const long Accept = 0;
    public const long Deliver = 1;
    public const long Drained = 2;
    public const long Closed = 3;
}
