using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The result of an offset lookup. An offset of None without an error means that no record has the requested
/// timestamp or a later one. The timestamp is that of the record found, or -1 for the earliest and latest
/// offsets.
/// </summary>
public readonly record struct OffsetAnswer(ErrorCode Error, Offset Offset, long TimestampMs);
