using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>
/// Tracks time separately for each shard and connection, so that a late event does not delay unrelated
/// events. Swapping two independent events then leads to exactly the same state.
/// </summary>
internal sealed class OwnTimes
{
    private readonly Dictionary<object, Instant> _latest = [];    // never enumerated, so deterministic
    private Instant _latestOfAll;
    private Instant _floor;    // time of the simulator's last own action, such as a fault

    public Instant Of(in ReadyEvent happening)
    {
        var latest = happening.Event.Kind == SimEventKind.World
            ? _latestOfAll
            : Instant.Max(_floor, _latest.GetValueOrDefault(OwnerOf(happening.Event)));
        return Instant.Max(happening.Due, latest);
    }

    public void OnTaken(in ReadyEvent taken, Instant at)
    {
        _latestOfAll = Instant.Max(_latestOfAll, at);
        if (taken.Event.Kind == SimEventKind.World)
        {
            _floor = at;
        }
        else
        {
            _latest[OwnerOf(taken.Event)] = at;
        }
    }

    /// <summary>
    /// Returns the object whose time applies: the shard, or else the connection or handshake.
    /// </summary>
    private static object OwnerOf(in SimEvent happening) => (object?)happening.Shard ?? happening.Work;
}
