using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Finds the calls at which an aimed fault of an earlier failure could mean the same.</summary>
/// <param name="fault">The fault.</param>
/// <param name="mark">The call that it has hit.</param>
/// <param name="before">A run of today's code with only the faults before this one.</param>
internal sealed class FaultPlaces(AtCall fault, FaultMark mark, Trial before)
{
    private const int NeighboursMax = 3;

    private readonly List<MadeCall> _own = before.Run.Aimed.Made.FindAll(one => one.Service == mark.Service);

    /// <summary>False if the record looks different now, so that any such call may be for it.</summary>
    public bool KnowsRecord => before.Run.Aimed.Made.Exists(one => one.Record == mark.Record);

    private MadeCall? SameCall =>
        _own.Where(one => IsOfSameKind(one) && one.Record == mark.Record).ElementAtOrDefault(mark.Nth - 1);

    /// <summary>
    /// Returns the fault at each such call, the likeliest first: the same call, the other calls for its
    /// record, and if the same call is gone, also those of its kind for other records. After a cure, the
    /// earlier faults may lead elsewhere, so that the service has no such call left. The same call for that
    /// record then stands in, whichever instance makes it, and whenever.
    /// </summary>
    public List<AtCall> All()
    {
        var (calls, later) = (before.Run.Aimed.Made, Later());
        var forRecord = later.Where(one => one.Record == mark.Record)
            .OrderBy(one => (!IsOfSameKind(one), one.Kind != fault.Call));
        var others = later.Where(IsOfSameKind)
            .OrderBy(one => Math.Abs(one.Nth - fault.Nth))
            .Take(SameCall is not null ? 0 : KnowsRecord ? NeighboursMax : int.MaxValue);
        var ordered = new[] { SameCall }.OfType<MadeCall>().Concat(forRecord).Concat(others);
        var elsewhere = calls.Where(one => IsOfSameKind(one) && one.Record == mark.Record).Reverse();
        var places = PlacesAt(ordered);
        return places is [] && _own is not [] ? PlacesAt(elsewhere) : places;
    }

    /// <summary>
    /// Returns the fault at the service's calls for all records, the nearest first. The record of a fault may
    /// be a mere bystander, such as the one that was read while another was still in danger.
    /// </summary>
    public List<AtCall> AllAround(AtCall place)
    {
        var later = Later();
        var center = later.FindIndex(one => one.IsHitBy(place));
        var ordered = later.Index().OrderBy(one => Math.Abs(one.Index - center));
        return PlacesAt(ordered.Select(static one => one.Item));
    }

    /// <summary>Returns the service's calls from the previous fault on.</summary>
    private List<MadeCall> Later()
    {
        var calls = before.Run.Aimed.Made;
        var start = before.Case.Aimed is [.., var last] ? calls.FindIndex(one => one.IsHitBy(last)) : 0;
        return calls[start..].FindAll(one => one.Service == mark.Service);
    }

    private List<AtCall> PlacesAt(IEnumerable<MadeCall> calls) => [.. calls.SelectMany(Around).Distinct()];

    private bool IsOfSameKind(MadeCall call) => (call.Kind, call.Target) == (fault.Call, fault.Target);

    private IEnumerable<AtCall> Around(MadeCall call) =>
        from isAfter in new[] { fault.IsAfter, !fault.IsAfter }
        where AtCall.Fits(fault.Effect, isAfter, call.Kind, call.Node == AtCall.TestNode)
        where IsOfSameKind(call) || HarmWindow.HitsProcess(fault.Effect)
            || (call.MayFail && (call.Kind == fault.Call || IsInterchangeable(call.Kind)))
        select fault with
        {
            Node = call.Node, Call = call.Kind, Target = call.Target, Nth = call.Nth, IsAfter = isAfter,
        };

    /// <summary>A cure may move a statement into a transaction, or a stored offset into a commit.</summary>
    private bool IsInterchangeable(ServiceCallKind kind) => fault.Effect is CallEffect.Fail or CallEffect.Slow
        && AtCall.IsToDependency(kind) == AtCall.IsToDependency(fault.Call)
        && fault.How == CallFailure.Error && kind != ServiceCallKind.NextConsume;
}
