using System;
using Testbed.Sim;

namespace Testbed.Tests.Sim.Logs;

/// <summary>
/// A disk that only pretends to sync some files, to imitate an engine that forgets to sync them.
/// </summary>
internal sealed class LyingSyncs(SimDisk disk, Predicate<string> isOfLiar) : IDiskFaults
{
    public DiskFault Decide(in DiskRequest request)
    {
        if (request.Kind is DiskRequestKind.Sync or DiskRequestKind.SyncDirectory or DiskRequestKind.Rename)
        {
            disk.IsSyncLying = isOfLiar(request.Path);
        }
        return DiskFault.None;
    }
}
