namespace Testbed.Sim;

/// <summary>The tokens of the events that a <see cref="Pipe"/> schedules.</summary>
internal static class PipeStep
{
    public const long Transmit = 0;
    public const long Arrive = 1;
}
