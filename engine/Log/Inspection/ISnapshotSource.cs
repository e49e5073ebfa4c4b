using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Gives the inspection on-demand access to the producer snapshots of a partition.</summary>
public interface ISnapshotSource
{
    /// <summary>The offsets of the snapshots, ascending.</summary>
    IReadOnlyList<Offset> Offsets { get; }

    /// <summary>Returns a snapshot's file name for use in findings.</summary>
    string NameOf(Offset offset);

    /// <summary>Returns a snapshot's content, or null if the file was deleted since it was listed.</summary>
    ReadOnlyMemory<byte>? Read(Offset offset);
}
