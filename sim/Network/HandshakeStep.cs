namespace Testbed.Sim;

/// <summary>The tokens of the events that a <see cref="Handshake"/> schedules.</summary>
internal static class HandshakeStep
{
    /// <summary>The SYN arrives at the server.</summary>
    public const long Knock = 0;

    /// <summary>The SYN-ACK arrives at the client.</summary>
    public const long Answer = 1;

    /// <summary>The RST arrives at the client.</summary>
    public const long Refusal = 2;

    public const long Deadline = 3;

    /// <summary>The connecting code receives the result, on its own shard.</summary>
    public const long Tell = 4;
}
