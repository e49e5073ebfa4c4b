using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Rates and draws failures, outages, slow calls and deployments for one call.</summary>
/// <param name="call">The call, to which this object keeps no reference.</param>
/// <param name="group">The settings of the service's consumer, if it has one.</param>
internal sealed class EverydayFaults(ServiceCall call, GroupOptions? group)
{
    private const long GraceMs = 30_000;    // the default of Kubernetes
    private const long TimeoutMsMax = 600_000;    // no fault outlasts a longer timeout
    private const double ShareOfLargeClusters = 0.2;    // several brokers make a long fault costly

    private readonly ServiceCallKind _kind = call.Kind;
    private readonly bool _mayFail = call.MayFail;
    private readonly double _longShare = call.Host.Cluster.Bootstrap.Count > 1 ? ShareOfLargeClusters : 1;
    private readonly long _timeoutMs = call.TimeoutMs > 0 ? call.TimeoutMs : group?.PollIntervalMaxMs ?? 0;

    /// <inheritdoc cref="DataAccess.MayFailInPart"/>
    public bool MayFailInPart { get; } = call.Access is { MayFailInPart: true };

    public static bool Has(CallEffect effect) =>
        effect is CallEffect.Fail or CallEffect.Outage or CallEffect.Slow or CallEffect.Deploy;

    public (ClusterFaults Group, double Weight) WeightOf(CallEffect effect) => effect switch
    {
        _ when !_mayFail => (ClusterFaults.None, 0),
        _ when _kind == ServiceCallKind.File => (ClusterFaults.Disks, 4),
        CallEffect.Deploy => (ClusterFaults.Services, 2),
        CallEffect.Slow => (ClusterFaults.Network, 2 * _longShare),
        CallEffect.Fail when AtCall.IsToDependency(_kind) => (ClusterFaults.Network, MayFailInPart ? 10 : 5),
        CallEffect.Fail => (ClusterFaults.Brokers, _kind == ServiceCallKind.Commit ? 2 : 0.5),
        _ when AtCall.IsToDependency(_kind) => (ClusterFaults.Network, 3 * _longShare),
        _ => (ClusterFaults.Brokers, (_kind == ServiceCallKind.Produce ? 4 : 0.2) * _longShare),
    };

    /// <summary>Gives the fault its length and its way of failing.</summary>
    public AtCall Complete(AtCall fault, Prng random)
    {
        var ways = Enum.GetValues<CallFailure>();
        var how = _kind is ServiceCallKind.Fake or ServiceCallKind.File
            ? CallFailure.Error
            : ways[random.Below(ways.Length)];

        // The three ways that break a connection look alike to a service, but an error has several forms.
        if (fault.Effect == CallEffect.Fail && MayFailInPart && random.Chance(1, 2))
        {
            how = CallFailure.Error;
        }
        return fault.Effect switch
        {
            CallEffect.Fail when _kind == ServiceCallKind.NextConsume => fault,
            CallEffect.Fail =>
                fault with { How = how, Repeats = random.Chance(1, 2) ? 0 : 1 + random.Below(4) },
            CallEffect.Deploy => fault with { ForMs = GraceMs, How = random.Chance(1, 4) ? how : default },
            CallEffect.Slow =>
                fault with { ForMs = random.Chance(1, 2) ? PastTimeoutMs(random) : Seconds(random, 3, 40) },
            _ when AtCall.IsToDependency(_kind) => fault with { ForMs = OutageMs(random), How = how },
            _ when _kind == ServiceCallKind.Produce && random.Chance(3, 4) =>
                fault with { ForMs = PastTimeoutMs(random), How = CallFailure.Refused },
            _ => fault with { ForMs = PastTimeoutMs(random) },
        };
    }

    private static long Seconds(Prng random, int least, int most) => 1_000 * random.Between(least, most);

    /// <summary>Usual retry policies give up within a minute.</summary>
    private long OutageMs(Prng random) => random.Below(4) switch
    {
        0 => Seconds(random, 3, 15),
        1 => PastTimeoutMs(random),
        _ => Seconds(random, 70, 130),
    };

    private long PastTimeoutMs(Prng random) => _timeoutMs is > 0 and <= TimeoutMsMax
        ? _timeoutMs + Seconds(random, 3, 20)
        : Seconds(random, 70, 130);
}
