using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Races;

/// <summary>Counts the accesses of a run, and decides which of them its faults hold.</summary>
internal sealed class ThreadHolds(Plan plan)
{
    /// <summary>The id of the first hold in a plan. Other faults have lower ids.</summary>
    public const int FirstId = 201;

    /// <summary>The number of holds of a fault that is meant for each visit.</summary>
    public const int Many = 150;

    private const int IdleHoldsMax = 3;    // further holds of an idle service would only prolong the run
    private const int RefusalsMax = 500;    // of one fault; each costs a walk of the stack
    private const long IdleMs = 15_000;
    private const long VainTicksMax = 20_000 * Instant.TicksPerMs;
    private const long HeldTicksMax = 180_000 * Instant.TicksPerMs;

    private readonly ILookup<string, HeldThread> _faults =
        plan.Faults.OfType<HeldThread>().ToLookup(static fault => fault.Site);

    private readonly Dictionary<int, List<ThreadHold>> _holdsByFault = [];
    private readonly Dictionary<int, int> _refusalsByFault = [];
    private int[] _visits = [];    // by the index of the site

    /// <summary>Collects the accesses that may race; null to learn nothing.</summary>
    public SeenPairs? Pairs { get; set; }

    /// <summary>Adds holds while the run goes on; null to follow the plan only.</summary>
    public ThreadChooser? Chooser { get; set; }

    /// <summary>Set only in a run that checks whether a failure comes from a race.</summary>
    public HoldControl? Control { get; set; }

    public bool MayHold => _faults.Count > 0 || Chooser is not null;

    /// <summary>The holds that have begun, in order.</summary>
    public List<ThreadHold> Begun { get; } = [];

    /// <summary>The faults that have held a thread, without their ids.</summary>
    public IReadOnlyList<HeldThread> Used => FaultsOf(Begun, static holds => holds[0].Fault);

    /// <summary>The faults of the plan whose accesses have not come.</summary>
    public IEnumerable<HeldThread> Missed =>
        plan.Faults.OfType<HeldThread>().Where(fault => !_holdsByFault.ContainsKey(fault.Id));

    /// <summary>The indexes of the sites that the run has reached.</summary>
    public IEnumerable<int> VisitedSites =>
        Enumerable.Range(0, _visits.Length).Where(index => _visits[index] > 0);

    /// <summary>Describes the first overlap of calls on a collection, for each class of a package.</summary>
    public OrderedDictionary<string, string> PackageOverlaps { get; } = [];

    /// <summary>The end of the last hold that has let time pass, or may still do so.</summary>
    public Instant EndsAt => Begun.Where(static hold => hold.LengthTicks > 0)
        .Aggregate(default(Instant), static (end, hold) => Instant.Max(end, hold.EndsAt));

    /// <summary>Whether the faults have ended, and no record has been read or written for long.</summary>
    public static bool IsIdle(ProcessHost host) =>
        host.World.Now > Instant.Max(host.Aimed.AllEndAt, host.Cluster.ActiveAt).PlusMs(IdleMs);

    /// <summary>Whether a further hold may let time pass. The limit lets each run end.</summary>
    public static bool HasTimeLeft(ProcessHost host) =>
        host.Process.Scheduler.Timers!.HeldTicks < HeldTicksMax;

    /// <summary>Returns faults that repeat this run through so many holds, and hold nothing later.</summary>
    public IReadOnlyList<HeldThread> Through(int count) => FaultsOf(
        Begun.Take(count),
        static holds => holds[0].Fault with { Nth = holds[0].Nth, HoldsMax = holds.Count });

    /// <summary>Lets the probes of a program report to this run, if the run has a use for them.</summary>
    public void Watch(ProcessHost host)
    {
        if (MayHold || Pairs is not null)
        {
            host.Process.Watcher = new AccessWatcher(host, this);
        }
    }

    /// <summary>Counts a visit, and returns its number.</summary>
    public int Visit(AccessSite site)
    {
        if (site.Index >= _visits.Length)
        {
            Array.Resize(ref _visits, 2 * site.Index);
        }
        _visits[site.Index] += _visits[site.Index] < int.MaxValue ? 1 : 0;
        return _visits[site.Index];
    }

    /// <summary>Returns the plan's fault for this visit, or null.</summary>
    /// <param name="host">The process.</param>
    /// <param name="site">The access.</param>
    /// <param name="nth">The number of the visit.</param>
    /// <param name="isHolding">True during another hold of the process, whose rivals must be free.</param>
    public HeldThread? FaultAt(ProcessHost host, AccessSite site, int nth, bool isHolding)
    {
        foreach (var fault in _faults[site.Id])
        {
            var earlier = _holdsByFault.GetValueOrDefault(fault.Id) ?? [];
            var isDue = nth >= fault.Nth && earlier.Count < fault.HoldsMax
                && _refusalsByFault.GetValueOrDefault(fault.Id) < RefusalsMax;
            if (isDue && (fault.HoldsMax == 1 || (!isHolding && MayRepeat(host, earlier))))
            {
                return fault;
            }
        }
        return null;
    }

    /// <summary>Called if a fault was due in a place where no thread may be held.</summary>
    public void OnRefused(HeldThread fault) =>
        _refusalsByFault[fault.Id] = _refusalsByFault.GetValueOrDefault(fault.Id) + 1;

    public void Add(ThreadHold hold)
    {
        Begun.Add(hold);
        _holdsByFault.TryAdd(hold.Fault.Id, []);
        _holdsByFault[hold.Fault.Id].Add(hold);
    }

    private static bool MayRepeat(ProcessHost host, List<ThreadHold> earlier)
    {
        var vain = earlier.Skip(earlier.FindLastIndex(static hold => hold.IsMet) + 1);
        return HasTimeLeft(host)
            && (earlier.Count < IdleHoldsMax || !IsIdle(host))
            && vain.Sum(static hold => hold.LengthTicks) < VainTicksMax;
    }

    private static List<HeldThread> FaultsOf(
        IEnumerable<ThreadHold> holds, Func<List<ThreadHold>, HeldThread> faultOf) =>
    [
        .. holds.GroupBy(static hold => hold.Fault.Id)
            .OrderBy(static same => same.Key)
            .Select(same => faultOf([.. same]) with { Id = 0 }),
    ];
}

/// <summary>Changes one hold of a run.</summary>
/// <param name="Index">The position of the hold among those of the run.</param>
/// <param name="LengthTicks">The longest time that it may take.</param>
/// <param name="StopsClocks">True if the program's clocks leave out that time. Timers still fire.</param>
internal sealed record HoldControl(int Index, long LengthTicks, bool StopsClocks = false);
