using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Exploring;

namespace Testbed.Tests.Orders.Search;

/// <summary>
/// A random program over a few objects. Each event belongs to one object and may change a second. Depending
/// on their history, the event schedules other events or cancels an event of its own object.
/// </summary>
internal sealed class SmallWorld
{
    public const int LateTicksMax = 4;
    private const int ThingCount = 3;
    private const int GenerationsMax = 2;

    private readonly ulong[] _seen = new ulong[ThingCount];
    private readonly HeapHandle[] _newest = new HeapHandle[ThingCount];
    private readonly ExploringQueue _queue;
    private readonly IOrderSearch? _search;
    private Instant _now;

    public SmallWorld(ulong seed, IEventChoice choice)
    {
        _search = choice as IOrderSearch;
        _queue = new ExploringQueue(
            choice, new OrderBounds(LateTicksMax, default, new Instant(1_000), HasOwnTimes: true));
        var chance = new Prng(seed);
        for (var count = 2 + chance.Below(3); count > 0; count--)
        {
            Make(chance, GenerationsMax);
        }
    }

    /// <summary>The history of each thing. Two runs with equal histories are the same.</summary>
    public string Run()
    {
        while (_queue.TryPop(out var due, out var next))
        {
            _now = due;
            next.Work.Run(next.Token);
        }
        return string.Join(' ', _seen.Select(static one => $"{one:x}"));
    }

    /// <param name="chance">Where it comes from.</param>
    /// <param name="generations">How many may follow from it, one from another.</param>
    /// <param name="maker">The thing whose event brings it about; -1 for the first ones.</param>
    private void Make(Prng chance, int generations, int maker = -1)
    {
        var step = new Step(this, chance.Below(ThingCount), chance.Next(), generations);
        var due = new Instant(_now.Ticks + chance.Below(6));
        var handle = _queue.Push(due, new SimEvent(null, step, 0, SimEventKind.Network));
        if (step.Thing == maker)
        {
            _newest[maker] = handle;
        }
    }

    private sealed class Step(SmallWorld world, int thing, ulong label, int generations) : IWork
    {
        public int Thing => thing;

        public void Run(long token)
        {
            var chance = new Prng(label);
            var memory = Change(thing);
            if (chance.Chance(1, 4))
            {
                memory ^= Change((thing + 1) % ThingCount);
            }
            var then = new Prng(memory);
            if (then.Chance(1, 5))
            {
                world._queue.Remove(world._newest[thing]);
            }
            for (var count = generations > 0 ? then.Below(3) : 0; count > 0; count--)
            {
                world.Make(then, generations - 1, thing);
            }
        }

        private ulong Change(int changed)
        {
            world._search?.OnTouched((ulong)changed);
            var before = StableHash.Add(world._seen[changed], unchecked((long)label));
            return world._seen[changed] = StableHash.Finish(before);
        }
    }
}
