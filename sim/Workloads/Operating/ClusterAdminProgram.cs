using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// The workload of a careless operator, who starts each request without waiting for the one before.
/// </summary>
internal sealed class ClusterAdminProgram(AdminLine line, ClusterAdminPlan plan)
{
    private const long RetryMs = 200;

    private readonly ScratchTopics _topics = new(line);
    private readonly ClusterChanges _changes = new(line, plan);
    private readonly OutdatedBrokerCalls _outdated = new(line);

    public async EngineTask Run()
    {
        var (shard, expected) = (line.Client.Shard, line.Client.Expected);
        while (expected.IsWorkTime)
        {
            if (line.Image.Topic(plan.Topic) is not null)
            {
                _ = Act();
                _ = _topics.Fill();
            }
            await shard.Delay(line.Random.Between(1, plan.PauseMsMax));
        }
        while (!await _changes.Throttle(bytesPerSecond: null))
        {
            await shard.Delay(RetryMs);
        }
    }

    private EngineTask Act() => line.Random.Below(_topics.Existing.Count == 0 ? 4 : 28) switch
    {
        < 3 => _topics.Create(),
        3 => _topics.Describe(),
        4 => _topics.Delete(),
        < 7 => _topics.Grow(),
        < 12 => _topics.Reassign(),
        < 16 => _topics.Elect(plan.Topic),
        < 19 => _changes.Configure(_topics.AnyName()),
        < 21 => _changes.UpdateFeatures(),
        21 => _changes.Unregister(),
        < 24 => _topics.Describe(),
        _ => _outdated.Send(line.OneOf(_topics.Existing)),
    };
}
