using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Node.Tiers;

/// <summary>Gives the tiered partitions their turns in the order of arrival, a few at a time.</summary>
internal sealed class TierSchedule(TierContext context)
{
    private readonly Queue<TierLeader> _waiting = new();
    private readonly HashSet<TierLeader> _scheduled = [];    // waiting or running
    private int _workerCount;

    private Knobs Knobs => context.Shard.Knobs;

    /// <summary>Each upload holds a part and a block in memory.</summary>
    private long WorkersMax => long.Clamp(
        context.Shard.Memory.CacheBytes / (Knobs.TierPartBytes + Knobs.TierBlockBytes),
        1,
        context.Values().Get(Setting.Tier.CopierCount));

    public void Add(TierLeader leader)
    {
        if (_scheduled.Add(leader))
        {
            _waiting.Enqueue(leader);
        }
        if (_waiting.Count > 0 && _workerCount < WorkersMax)
        {
            _ = Work();
        }
    }

    private async EngineTask Work()
    {
        _workerCount++;
        await context.Shard.Yield();    // the caller may be in the middle of a change of roles
        while (_workerCount <= WorkersMax && _waiting.TryDequeue(out var leader))
        {
            if (await leader.Upkeep.Run())
            {
                _waiting.Enqueue(leader);
            }
            else
            {
                _scheduled.Remove(leader);
            }
        }
        _workerCount--;
    }
}
