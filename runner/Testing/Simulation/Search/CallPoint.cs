using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>The facts about a call that decide which faults suit it. Holds no reference to its run.</summary>
internal sealed class CallPoint
{
    private const long DefaultSessionMs = 45_000;
    private const long TakeoverMs = 60_000;
    private const long AutoCommitMs = 5_000;    // librdkafka's default interval

    private readonly EverydayFaults _everyday;
    private readonly ServerFaults _server;
    private readonly int _node;
    private readonly ServiceCallKind _kind;
    private readonly string _target;
    private readonly int _nth;
    private readonly bool _mayLoseResponse;
    private readonly bool _isToRegistry;
    private readonly bool _hasGroup;
    private readonly bool _hasUnsyncedFiles;
    private readonly long _heartbeatMs;
    private readonly long _lengthMsMax;    // a test that does not wait for faults may rely on their end

    public CallPoint(ServiceCall call)
    {
        var group = call.Host.Calls.Consumers.Find(static one => one.HasJoined)?.Group;
        (_node, _kind, _target, _nth) = (call.Node, call.Kind, call.Target, call.Nth);
        (_mayLoseResponse, _hasGroup) = (call.MayLoseResponse, group is not null);
        (Overlaps, _isToRegistry) = (call.Overlaps, call.IsToRegistry);
        _hasUnsyncedFiles = UnsyncedFiles.Of(call.Host.Parts).HasAny(call.Node);
        _everyday = new EverydayFaults(call, group);
        SessionMs = group?.SessionTimeoutMs ?? DefaultSessionMs;
        _heartbeatMs = group?.HeartbeatIntervalMs ?? 0;
        SharesGroup = call.Host.Services.Any(other => other.Host is { } host && host != call.Host
            && host.Calls.Consumers.Exists(one => one.Group.GroupId == group?.GroupId));
        _server = new ServerFaults(call, SharesGroup ? SessionMs + _heartbeatMs : null);
        _lengthMsMax = call.Host.Aimed.IsAwaited
            ? long.MaxValue
            : Math.Max(ScenarioDraw.DurationMsMax - call.Host.World.Now.MsSince(default), 1);
    }

    public static IReadOnlyList<CallEffect> Effects { get; } = Enum.GetValues<CallEffect>();

    public long SessionMs { get; }

    /// <inheritdoc cref="ServiceCall.Overlaps"/>
    public bool Overlaps { get; }

    /// <summary>Whether another instance can take over the service's partitions.</summary>
    public bool SharesGroup { get; }

    /// <summary>Whether a <see cref="RestartStorm"/> can kill the service just before the call.</summary>
    public bool SuitsStorm => WeightOf(CallEffect.Kill, isAfter: false, ClusterFaults.Services) > 0;

    /// <summary>Returns how soon a fault should be tried here, relative to others; 0 for never.</summary>
    public double WeightOf(CallEffect effect, bool isAfter, ClusterFaults allowed)
    {
        var isSending = !isAfter && _kind is not (ServiceCallKind.NextConsume or ServiceCallKind.StoreOffset);
        var isWriting =
            !isAfter && _kind is ServiceCallKind.Produce or ServiceCallKind.Http or ServiceCallKind.Fake;
        var isInput = _kind is ServiceCallKind.Consume or ServiceCallKind.HttpServe;
        var (group, weight) = effect switch
        {
            // Before a write, a hang finds most of what a kill finds, and also a missing await.
            CallEffect.Kill => (ClusterFaults.Services, isWriting ? 3 : 8),
            CallEffect.PowerCut => (ClusterFaults.Disks, _hasUnsyncedFiles ? 8 : 0),
            CallEffect.Hang => (ClusterFaults.Services, isWriting ? 8 : 3),
            CallEffect.Freeze => (ClusterFaults.Services, SharesGroup ? 4 : 1),
            CallEffect.Rebalance => (ClusterFaults.Services, _hasGroup ? 2 : 0),
            CallEffect.CutOff => (ClusterFaults.Network, isSending ? 2 : SharesGroup ? 1 : 0),
            CallEffect.LoseResponse => (ClusterFaults.Network, _mayLoseResponse ? 6 : 0),
            CallEffect.Delay => (ClusterFaults.Network, 3),
            CallEffect.Refuse => (ClusterFaults.Brokers, 2),
            CallEffect.RegistryOutage => (ClusterFaults.Brokers, _isToRegistry ? 12 : 0),
            CallEffect.ClockAhead => (ClusterFaults.Clocks, isInput ? 1 : 0),
            _ when ServerFaults.Has(effect) => _server.WeightOf(effect),
            _ => _everyday.WeightOf(effect),
        };
        weight *= _server.Share;
        return allowed.HasFlag(group) && AtCall.Fits(effect, isAfter, _kind, _node == AtCall.TestNode)
            ? weight
            : 0;
    }

    /// <summary>
    /// Returns how fast tries lower the interest in a fault. The outcome of a takeover, an outage or a retry
    /// depends on what else goes on, so they deserve more tries than a kill. So does a failure with many
    /// forms.
    /// </summary>
    public double WearOf(CallEffect effect) => effect switch
    {
        CallEffect.Freeze when SharesGroup => 0.2,
        CallEffect.Hold or CallEffect.Suspend when _server.IsContended => 0.3,
        CallEffect.Fail when _everyday.MayFailInPart => 0.3,
        CallEffect.PowerCut => 0.5,
        CallEffect.Refuse or CallEffect.Rebalance or CallEffect.Outage => 0.7,
        _ => 1.5,
    };

    /// <summary>
    /// Whether a further fault would hide the harm of this one. A reader skips a late row only while it and
    /// the other writers work, and a redelivery would write that row again.
    /// </summary>
    public bool MustBeLast(CallEffect effect) => _server.LeavesGap(effect);

    public AtCall Draw(CallEffect effect, bool isAfter, Prng random)
    {
        var fault = new AtCall(_node, effect, isAfter, _kind, _target, _nth, ForMs: 0);
        fault = EverydayFaults.Has(effect)
            ? _everyday.Complete(fault, random)
            : fault with { ForMs = LengthMs(effect, random) };
        return fault with { ForMs = Math.Min(fault.ForMs, _lengthMsMax) };
    }

    private long LengthMs(CallEffect effect, Prng random)
    {
        var pastSession = SessionMs + _heartbeatMs + random.Between(SessionMs / 8, SessionMs * 3 / 4);
        var ms = effect switch
        {
            CallEffect.Kill or CallEffect.PowerCut => random.Between(100, 3_000),
            CallEffect.Hang => AutoCommitMs + random.Between(500, 6_000),
            CallEffect.Rebalance => (2 * _heartbeatMs) + random.Between(500, 4_000),
            CallEffect.Refuse => 0,
            _ when ServerFaults.Has(effect) => _server.LengthMs(effect, random),
            CallEffect.RegistryOutage => random.Between(2_000, 40_000),
            CallEffect.ClockAhead => random.Between(1_000, 120_000),
            CallEffect.LoseResponse when AtCall.IsToDependency(_kind) => 0,
            CallEffect.LoseResponse when random.Chance(1, 3) => 100,

            // The other instance finishes all work meanwhile, so nothing repairs a stale write.
            CallEffect.Freeze when SharesGroup && random.Chance(1, 4) => pastSession + TakeoverMs,
            _ => random.Chance(SharesGroup ? 7 : 4, 8) ? pastSession : random.Between(1_000, 12_000),
        };
        return ms / 100 * 100;
    }
}
