using System.Collections.Generic;

namespace Testbed.Sim;

/// <summary>
/// The queue of operations on one file or directory. They complete in submission order, and only the first
/// can be in progress.
/// </summary>
internal sealed class DiskLane
{
    public Queue<DiskOperation> Waiting { get; } = [];
}
