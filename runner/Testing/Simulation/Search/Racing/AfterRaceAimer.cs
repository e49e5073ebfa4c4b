using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Races;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Aims kills and rebalances at the first calls after a hold that has met its rival. A race often spoils only
/// an offset or a buffer, and later work repairs that unless a fault comes first.
/// </summary>
internal sealed class AfterRaceAimer(List<ThreadHold> holds, ClusterFaults allowed, Prng random) : IAimer
{
    private const int FaultsMax = 3;
    private const int CallsPerRace = 3;

    private static readonly CallEffect[] Effects = [CallEffect.Rebalance, CallEffect.Hang, CallEffect.Kill];

    private readonly Dictionary<(ProcessHost, string Partition), long> _doneOffsets = [];
    private ThreadHold? _race;
    private int _callCount;    // since that race
    private int _faultCount;

    /// <summary>Whether to kill a service that works on a record whose offset it has stored.</summary>
    public bool AimsAtEarlyOffsets { get; init; }

    /// <summary>Whether any of the first calls after a race may get a fault.</summary>
    public bool AimsAtAnyWork { get; init; }

    /// <summary>Whether the last inputs meet a rebalance, which uses state that a kill would wipe.</summary>
    public bool EndsWithRebalance { get; init; }

    public void Observe(ServiceCall call)
    {
        if (call.Place is { } place)
        {
            var (partition, offset) = ToldRecord.PartsOf(place);
            _doneOffsets[(call.Host, partition)] = offset;
        }
    }

    public AtCall? Choose(ServiceCall call, bool isAfter)
    {
        var race = holds.FindLast(hold => hold is { IsMet: true, IsOver: true } && hold.Node == call.Node);
        if (race is null || _faultCount == FaultsMax || !IsExposed(call, isAfter)
            || call.Host.World.Now < call.Host.Aimed.EndsAt)
        {
            return null;
        }
        _callCount = race == _race ? _callCount + 1 : 1;
        _race = race;
        var point = new CallPoint(call);
        if (EffectAt(call) is not { } effect || point.WeightOf(effect, isAfter, allowed) == 0)
        {
            return null;
        }
        _faultCount++;
        return point.Draw(effect, isAfter, random);
    }

    private CallEffect? EffectAt(ServiceCall call)
    {
        if (AimsAtEarlyOffsets && IsDoneTooEarly(call))
        {
            return CallEffect.Hang;    // a kill that first lets the stored offset be committed
        }
        if (EndsWithRebalance && _faultCount == 0 && !call.Host.Journal.UnreadInputs.Any()
            && call.Host.Journal.UnstoredCount == 0)
        {
            return CallEffect.Rebalance;
        }
        return AimsAtAnyWork && _callCount <= CallsPerRace && random.Chance(1, 2 * CallsPerRace)
            ? Effects[random.Below(Effects.Length)]
            : null;
    }

    private bool IsDoneTooEarly(ServiceCall call)
    {
        if (call is not { Place: null, Kind: not ServiceCallKind.CommitTransaction, Cause: { } record })
        {
            return false;
        }
        var (partition, offset) = ToldRecord.PartsOf(record.Place);
        return offset <= _doneOffsets.GetValueOrDefault((call.Host, partition), -1);
    }

    /// <summary>Whether the service has a record that it may not have finished.</summary>
    private static bool IsExposed(ServiceCall call, bool isAfter) => call.Kind switch
    {
        ServiceCallKind.Consume or ServiceCallKind.Commit or ServiceCallKind.CommitTransaction => isAfter,
        ServiceCallKind.NextConsume or ServiceCallKind.StoreOffset => false,
        _ => !isAfter,
    };
}
