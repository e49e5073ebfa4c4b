using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>Writes the holds of one start of a program, and their rivals, to journal and timeline.</summary>
internal sealed class HoldStory(ProcessHost host)
{
    private const int RivalLinesMax = 4;

    private readonly Dictionary<ThreadHold, Told> _open = [];
    private int _threadCount;

    private NodeId Node => host.Process.Shard.Id.Node;

    /// <summary>Completes "two threads ...".</summary>
    public static string OverlapOf(MemoryAccess held, MemoryAccess rival) =>
        $"used one {held.PlainType} at the same time, "
            + "although it is not thread-safe. "
        + $"One {held.Site}, while the other {rival.Site}.";

    public void OnBegun(ThreadHold hold)
    {
        var (fiber, site) = (hold.Fiber, hold.Access.Site);
        host.World.Trace.Remark(
            Node, new FaultBegan(
                hold.Fault.Id, HeldThread.Named, [new("node", $"{hold.Node}"), new("at", site.Place)]));
        var before = Add(fiber, EntryKind.Access, fiber.Trail!.Before(hold.Access));
        var entry = Add(fiber, EntryKind.Hold, $"was held just before it {site}");
        entry.Rivals.Add(before);
        _open.Add(hold, new Told(entry));
    }

    /// <summary>Tells a conflicting access, and the previous step of its thread.</summary>
    public void OnRival(ThreadHold hold, Fiber rival, MemoryAccess access, bool failsRun)
    {
        var told = _open[hold];
        var hasRoom = told.Sites.Count < RivalLinesMax || access.Site.Id == hold.Fault.Rival;
        if (told.Sites.Contains(access.Site) || !(hasRoom || failsRun))
        {
            return;
        }
        if (told.Rival != rival)
        {
            told.Entry.Rivals.Add(Add(rival, EntryKind.Access, rival.Trail!.Before(access)));
        }
        told.Rival = rival;
        told.Sites.Add(access.Site);
        told.Entry.Rivals.Add(Add(rival, EntryKind.Access, $"meanwhile {access.Site}"));
    }

    public void OnEnded(ThreadHold hold) => host.World.Trace.Remark(Node, new FaultEnded(hold.Fault.Id));

    public void OnResumed(ThreadHold hold)
    {
        _open.Remove(hold, out var told);
        var ms = host.World.Now.MsSince(hold.BeganAt);
        var words = $"went on{(ms > 0 ? $" after {CallWords.Time(ms)}" : "")}, and {hold.Access.Site.Deed}";
        told!.Entry.Rivals.Add(Add(hold.Fiber, EntryKind.Access, words));
    }

    private JournalEntry Add(Fiber fiber, EntryKind kind, string words)
    {
        var trail = fiber.Trail!;
        if (trail.Number == 0)
        {
            trail.Number = ++_threadCount;
        }
        return host.Journal.Add(Node.Value, kind, $"thread {trail.Number} of {host.Name} {words}");
    }

    private sealed class Told(JournalEntry entry)
    {
        public JournalEntry Entry => entry;

        public HashSet<AccessSite> Sites { get; } = [];

        /// <summary>The thread of the last line.</summary>
        public Fiber? Rival { get; set; }
    }
}
