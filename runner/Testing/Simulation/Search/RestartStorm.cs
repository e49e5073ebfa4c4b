using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Chooses the kills of a run in which the services keep crashing. Each start gets through one or two calls
/// of one kind, and dies just before the next. That is regular on purpose: a protocol often breaks only if
/// several nodes forget the same step, which independent kills would hardly ever cause.
/// </summary>
internal sealed class RestartStorm(ServiceCallKind kind, Prng random)
{
    private const int Budget = 60;
    private const int CostOfProgram = 2;    // its start takes processor time
    private const int CostOfMember = 8;     // its group waits for a session timeout
    private const int KillsPerSubjectMax = 2;    // a correct service or client may give up after more
    private const int DownMsMax = 20;    // the peers still work on the same step

    private readonly int _survivedCount = random.Chance(2, 3) ? 1 : 2;
    private readonly Dictionary<ProcessHost, int> _calls = [];
    private readonly Dictionary<(int Node, string Subject), int> _kills = [];
    private int _spent;

    /// <summary>Call just before each call that a kill suits. Returns null to leave it alone.</summary>
    public AtCall? Choose(ServiceCall call)
    {
        if (call.Kind != kind || _spent >= Budget)
        {
            return null;
        }
        var count = _calls[call.Host] = _calls.GetValueOrDefault(call.Host) + 1;
        var key = (call.Node, call.Subject);
        if (count <= _survivedCount || _kills.GetValueOrDefault(key) == KillsPerSubjectMax)
        {
            return null;
        }
        _kills[key] = _kills.GetValueOrDefault(key) + 1;
        _spent += call.Host.Calls.PollerCount > 0 ? CostOfMember
            : call.Host.Process.Entry is null ? 1
            : CostOfProgram;
        return new AtCall(
            call.Node, CallEffect.Kill, false, kind, call.Target, call.Nth, random.Between(1, DownMsMax));
    }
}
