using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>A network message with its send and receive times, in simulation time.</summary>
/// <param name="Message">The message.</param>
/// <param name="SentAt">When the first bytes were sent.</param>
/// <param name="LeftAt">When the last byte was sent; null if the message never arrived.</param>
/// <param name="ReceivedAt">When the receiver got the last byte; null if the message never arrived.</param>
public readonly record struct RecordedMessage(
    NetworkMessage Message, Instant SentAt, Instant? LeftAt, Instant? ReceivedAt);
