using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A message in flight whose last byte was sent at <paramref name="LeftAt"/>. It counts as received when the
/// receiver has read the first <paramref name="End"/> bytes of the stream.
/// </summary>
internal readonly record struct MessageOnWay(NetworkMessage Message, long End, Instant LeftAt);
