using System.Collections.Generic;
using System.Threading;

namespace Testbed.Runner.Sim.Sweeping;

/// <summary>A thread-safe queue that returns each seed of a range once, in order.</summary>
internal sealed class SeedQueue(SeedRange range)
{
    private readonly IEnumerator<ulong> _next = range.All().GetEnumerator();
    private readonly Lock _gate = new();    // guards _next

    public ulong? Take()
    {
        lock (_gate)
        {
            return _next.MoveNext() ? _next.Current : null;
        }
    }
}
