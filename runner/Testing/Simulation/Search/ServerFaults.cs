using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Rates and draws the faults that only a call to a database server can meet.</summary>
/// <param name="call">The call, to which this object keeps no reference.</param>
/// <param name="takeoverMs">The time until another instance gets the partitions, if one can.</param>
internal sealed class ServerFaults(ServiceCall call, long? takeoverMs)
{
    private const long HoldMs = 25_000;       // below the default timeout of Npgsql's commands
    private const long SuspendMs = 60_000;    // longer than usual leases
    private const double ShareOfCommands = 0.3;
    private const double ShareOfTakeover = 0.85;    // the group does not notice a freeze of this length

    private readonly bool _isWrite = call.Access is { Writes.Count: > 0 };
    private readonly bool _followsRead = call.Basis.Count > 0;
    private readonly bool _isCommit = call.Kind == ServiceCallKind.ServerCommit;
    private readonly bool _mayFail = call.MayFail;
    private readonly bool _hasListeners = call.Server?.HasListeners == true;

    // Only a late commit makes ids appear out of order, and only while a rival inserts and a reader looks.
    private readonly bool _mayLeaveGap = call is { IsContended: true, Access.HasEarlierInserts: true };

    /// <inheritdoc cref="ServiceCall.IsContended"/>
    public bool IsContended { get; } = call.IsContended;

    /// <summary>Scales all weights. A failed command mostly repeats what a failed commit shows.</summary>
    public double Share { get; } = call.Kind == ServiceCallKind.ServerCommand ? ShareOfCommands : 1;

    public static bool Has(CallEffect effect) =>
        effect is CallEffect.Hold or CallEffect.Suspend or CallEffect.DropConnections or CallEffect.Restart;

    /// <summary>Whether the fault lets later ids appear before those of this call.</summary>
    public bool LeavesGap(CallEffect effect) =>
        _mayLeaveGap && effect is (CallEffect.Hold or CallEffect.Suspend);

    public (ClusterFaults Group, double Weight) WeightOf(CallEffect effect)
    {
        var race = _isWrite && (_isCommit || _followsRead) ? 1 / Share : 0;
        return effect switch
        {
            _ when !_mayFail => (ClusterFaults.None, 0),
            CallEffect.Hold when _mayLeaveGap => (ClusterFaults.Network, 24),
            CallEffect.Suspend when _mayLeaveGap => (ClusterFaults.Services, 40),
            CallEffect.Hold => (ClusterFaults.Network, race * (IsContended ? 8 : 2)),
            CallEffect.Suspend => (ClusterFaults.Services, race * (IsContended ? 5 : 0)),
            CallEffect.DropConnections => (ClusterFaults.Network, _hasListeners ? 12 : 1.5),
            _ => (ClusterFaults.Network, 0.5),
        };
    }

    public long LengthMs(CallEffect effect, Prng random) => effect switch
    {
        CallEffect.Hold => HoldMs,

        // A takeover would handle the record again, and so hide a row that a reader has skipped.
        CallEffect.Suspend when _mayLeaveGap && takeoverMs is { } ms && random.Chance(3, 4) =>
            (long)(ms * ShareOfTakeover),
        CallEffect.Suspend => SuspendMs + (takeoverMs ?? 0),
        CallEffect.Restart => random.Between(1_000, 8_000),
        _ => 0,
    };
}
