using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>Combines the active faults of one disk. Delays add up, and the first error wins.</summary>
internal sealed class DiskTroubles : IDiskFaults
{
    private readonly List<DiskTrouble> _troubles = [];

    public void Add(DiskTrouble trouble) => _troubles.Add(trouble);

    public void Remove(DiskTrouble trouble) => _troubles.Remove(trouble);

    public DiskFault Decide(in DiskRequest request)
    {
        var all = DiskFault.None;
        foreach (var trouble in _troubles)
        {
            var one = trouble(in request);
            all = new DiskFault(
                all.Status == IoStatus.Ok ? one.Status : all.Status,
                all.ExtraTicks + one.ExtraTicks,
                all.LandsAtMillionth ?? one.LandsAtMillionth);
        }
        return all;
    }
}

/// <summary>Decides how one active fault affects a disk operation.</summary>
internal delegate DiskFault DiskTrouble(in DiskRequest request);
