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
    public bool HasSuffix(string suffix) => Path.EndsWith(suffix, StringComparison.Ordinal);
}

/// <summary>The kind of a disk operation.</summary>
public enum DiskRequestKind
{
    Open = 0,
    Write = 1,
    Read = 2,
    Sync = 3,
    Truncate = 4,
    Rename = 5,
    Delete = 6,
    CreateDirectory = 7,
    SyncDirectory = 8,
    List = 9,

    /// <summary>A read that goes straight to a connection, like sendfile. It adds no delay.</summary>
    ReadForSending = 10,
}

/// <summary>
/// Trace event: a disk completed an operation. The checksum covers the bytes written or read.
/// </summary>
internal readonly record struct DiskDone(DiskRequest Request, IoStatus Status, uint Crc) : ITraceEvent
{
    public string Name => ".disk-done";

    public void Describe(ITraceFields fields)
    {
        fields.Add("operation", (long)Request.Kind);
        fields.Add("path", Request.Path);
        fields.Add("offset", Request.Offset);
        fields.Add("count", Request.Count);
        fields.Add("status", (long)Status);
        fields.Add("crc", Crc);
    }
}
