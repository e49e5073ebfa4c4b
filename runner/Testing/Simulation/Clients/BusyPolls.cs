using System;
using System.Runtime.CompilerServices;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Lets virtual time pass in a loop of calls with a timeout of 0. Such a call waits for 1 ms. The wait grows
/// while a process does nothing else, so that an idle loop costs few events.
/// </summary>
internal sealed class BusyPolls(ServiceProcess process)
{
    private const int ShortPolls = 8;
    private const int DoublingsMax = 6;

    private static readonly ConditionalWeakTable<ServiceProcess, BusyPolls> All = [];

    private Instant _endedAt;
    private int _idleCount;    // calls in a row that found nothing, without any time between them

    public static BusyPolls Of(ServiceProcess process) => All.GetValue(process, static one => new(one));

    public void OnWork() => _idleCount = 0;

    /// <summary>Makes a call that waits until a deadline, and that returns whether it found work.</summary>
    public bool Run(long timeoutMs, Func<Instant, bool> call)
    {
        var now = process.Shard.Now;
        _idleCount = now == _endedAt ? _idleCount : 0;
        var idleMs = 1 << Math.Clamp(_idleCount - ShortPolls, 0, DoublingsMax);
        var hasWork = call(now.PlusMs(timeoutMs == 0 ? idleMs : timeoutMs));
        (_idleCount, _endedAt) = (hasWork || timeoutMs > 0 ? 0 : _idleCount + 1, process.Shard.Now);
        return hasWork;
    }
}
