using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The object store of a simulation. A request takes effect after a delay, even if its node has crashed, and
/// its response takes another delay. Requests may therefore overtake each other.
/// </summary>
internal sealed class SimStore(World world)
{
    /// <summary>A leader's longest pause after a failure, and the requests that follow it.</summary>
    private const long RecoveryMs = 2_500;

    private const long DelayTicksMax = 8 * Instant.TicksPerMs;

    private readonly TimedStream _chance = world.TimedStream("store");
    private Instant _fullUntil;

    public SimBucket Bucket { get; } = new();

    /// <summary>The faults that are in force.</summary>
    public List<StoreTrouble> Troubles { get; } = [];

    /// <summary>Called when a node sends an object, before the request has any effect.</summary>
    public Action<NodeId, string, byte[]>? Sending { get; set; }

    /// <summary>The requests that have not taken effect yet.</summary>
    public int PendingCount { get; private set; }

    public long RequestCount { get; private set; }

    /// <summary>The last time at which a fault has failed or delayed a request.</summary>
    public Instant TroubledUntil { get; private set; }

    /// <summary>Whether a fault may have delayed a broker from this time on.</summary>
    public bool WasTroubled(Instant since) =>
        TroubledUntil != default && since <= TroubledUntil.PlusMs(RecoveryMs);

    /// <summary>Like <see cref="WasTroubled"/>, for a full store, which must delay no read.</summary>
    public bool WasFull(Instant since) => _fullUntil != default && since <= _fullUntil.PlusMs(RecoveryMs);

    public IObjectStore Connect(SimShard shard) => new ShardStore(this, shard);

    /// <param name="shard">The sender.</param>
    /// <param name="apply">Carries the request out.</param>
    /// <param name="respond">Gets the result, or the default value after a failure.</param>
    /// <param name="isWrite">True if the request needs room in the store.</param>
    /// <param name="sentAt">A later time for the request of a process that is paused until then.</param>
    public void Send<T>(
        SimShard shard,
        Func<T> apply,
        Action<T?, StoreResult> respond,
        bool isWrite = false,
        Instant sentAt = default)
    {
        if (!shard.MayAct())
        {
            return;
        }
        RequestCount++;
        var random = _chance.Now;
        var trouble = Troubles.Find(it => it.Hits(shard.Id.Node)
            && (isWrite || it.Effect != StoreEffect.Full) && random.Chance(it.Percent, 100));
        var extraMs = trouble is null ? 0 : random.Between(0, trouble.DelayMsMax);
        var pausedTicks = long.Max(0, sentAt.Ticks - world.Now.Ticks);
        var appliedAt = world.After(pausedTicks + 1 + random.Below(DelayTicksMax));
        var answeredAt = new Instant(appliedAt.Ticks + 1 + random.Below(DelayTicksMax));
        var effect = trouble?.Effect;
        var isSlowRequest = effect == StoreEffect.Late || (effect == StoreEffect.Slow && random.Chance(1, 2));
        appliedAt = appliedAt.PlusMs(isSlowRequest ? extraMs : 0);
        answeredAt = answeredAt.PlusMs(effect == StoreEffect.Late ? 0 : extraMs);
        if (effect == StoreEffect.Full)
        {
            _fullUntil = Instant.Max(_fullUntil, answeredAt);
        }
        else if (trouble is not null)
        {
            TroubledUntil = Instant.Max(TroubledUntil, answeredAt);
        }
        T? result = default;
        if (effect is not (StoreEffect.Failing or StoreEffect.Full))
        {
            PendingCount++;
            world.At(appliedAt, () => (result, PendingCount) = (apply(), PendingCount - 1));
        }
        var outcome = effect switch
        {
            null or StoreEffect.Slow => StoreResult.Ok,
            StoreEffect.Full => StoreResult.Failed("the store is full"),
            _ => StoreResult.Transient("no response"),
        };
        world.At(answeredAt, () =>
        {
            if (shard.IsAlive)
            {
                respond(outcome.IsOk ? result : default, outcome);
            }
        });
    }
}

/// <summary>A fault of the object store that hits a share of some nodes' requests.</summary>
internal sealed record StoreTrouble(
    Predicate<NodeId> Hits, StoreEffect Effect, int Percent, long DelayMsMax);
