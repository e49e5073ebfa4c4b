using System;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Describes a disk operation to faults and watchers. Offset and Count are the byte range of a read or write.
/// For a truncation, Offset is the new length. Otherwise both are 0.
/// </summary>
public readonly record struct DiskRequest(
    NodeId Node, string Disk, DiskRequestKind Kind, string Path, long Offset, int Count)
{
    /// <summary>Whether the path ends with <paramref name="suffix"/>.</summary>
    public bool Names(string suffix) => Path.EndsWith(suffix, StringComparison.Ordinal);
}
