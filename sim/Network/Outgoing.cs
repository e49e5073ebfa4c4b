using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A byte range waiting to be sent, from a leased buffer or, if the lease is null, from a file.
/// <paramref name="Start"/> is the position in that buffer or file.
/// </summary>
internal readonly record struct Outgoing(Lease? Lease, SimFile? File, long Start, int Count);
