using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation;

/// <summary>Rates and draws the faults that only a call to a database server can meet.</summary>
/// <param name="call">The call, to which this object keeps no reference.</param>
/// <param name="takeoverMs">The time until another instance gets the partitions, if one can.</param>
internal sealed class ServerFaults(ServiceCall call, long? takeoverMs)
{
    private const long HoldMs = 25_000;       // below the default timeout of Npgsql's commands
    private const long SuspendMs = 60_000;    // longer than usual leases
    private const double ShareOfCommands = 0.3;

    private readonly bool _isWrite = call.Access is { Writes.Count: > 0 };
    private readonly bool _followsRead = call.Basis.Count > 0;
    private readonly bool _isCommit = call.Kind == ServiceCallKind.ServerCommit;
    private readonly bool _mayFail = call.MayFail;

    /// <inheritdoc cref="ServiceCall.IsContended"/>
    public bool IsContended { get; } = call.IsContended;

    /// <summary>Scales all weights. A failed command mostly repeats what a failed commit shows.</summary>
    public double Share { get; } = call.Kind == ServiceCallKind.ServerCommand ? ShareOfCommands : 1;

    public static bool Has(CallEffect effect) =>
        effect is CallEffect.Hold or CallEffect.Suspend or CallEffect.DropConnections or CallEffect.Restart;

    public (ClusterFaults Group, double Weight) WeightOf(CallEffect effect)
    {
        var race = _isWrite && (_isCommit || _followsRead) ? 1 / Share : 0;
        return effect switch
        {
            _ when !_mayFail => (ClusterFaults.None, 0),
            CallEffect.Hold => (ClusterFaults.Network, race * (IsContended ? 8 : 2)),
            CallEffect.Suspend => (ClusterFaults.Services, race * (IsContended ? 5 : 0)),
            CallEffect.DropConnections => (ClusterFaults.Network, 1.5),
            _ => (ClusterFaults.Network, 0.5),
        };
    }

    public long LengthMs(CallEffect effect, Prng random) => effect switch
    {
        CallEffect.Hold => HoldMs,
        CallEffect.Suspend => SuspendMs + (takeoverMs ?? 0),
        CallEffect.Restart => random.Between(1_000, 8_000),
        _ => 0,
    };
}
