using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A TCP segment in flight, with its arrival time. A data segment carries <paramref name="Count"/> bytes.
/// </summary>
internal readonly record struct Segment(SegmentKind Kind, int Count, Instant Due);
