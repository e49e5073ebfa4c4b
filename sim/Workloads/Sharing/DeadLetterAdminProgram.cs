using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>Sets up the dead-letter topic of a share group, breaks that setup, and repairs it.</summary>
internal sealed class DeadLetterAdminProgram(
    ShareClient client, DeadLetterAdminPlan plan, ShareOracles oracles)
{
    private const int TimeoutMs = ShareClient.TimeoutMs;
    private const string Topic = SharePlan.DeadLetters;
    private const string Enable = "errors.deadletterqueue.group.enable";

    private readonly Admin _admin = new(client.Cluster);

    public async EngineTask Run()
    {
        while (!oracles.IsDrained)
        {
            await Repair();
            await client.Context.Shard.Delay(client.Random.Between(1, plan.PauseMsMax));
            if (client.Slips())
            {
                await Break();
                await client.Context.Shard.Delay(client.Random.Between(1, 2_000));
            }
        }
    }

    private async EngineTask Repair()
    {
        if (client.IsWorkTime && client.Image.FeatureLevel(Features.ShareVersion) == 1)
        {
            await SetLevel(2, FeatureUpdateKind.Upgrade);
        }
        var configs = client.Image.Configs(new(ConfigResourceType.Group, plan.Group));
        if (client.IsWorkTime && !configs.ContainsKey(DeadLetterLedger.TopicConfig))
        {
            await Name(Topic);
        }
        if (client.Image.Topic(Topic) is null)
        {
            await _admin.CreateTopics([NewTopic()], TimeoutMs);
        }
        else if (client.Image.Configs(new(ConfigResourceType.Topic, Topic)).Find(Enable) != "true")
        {
            await Allow("true");
        }
    }

    private EngineTask Break() => client.Random.Below(8) switch
    {
        0 => Name(null),
        1 => SetLevel(1, FeatureUpdateKind.SafeDowngrade),
        2 or 3 => Delete(),
        _ => Allow("false"),
    };

    /// <summary>Overrides the defaults of brokers that could refuse every letter.</summary>
    private NewTopic NewTopic() => new(Topic, 1 + client.Random.Below(2), (short)plan.Replicas)
    {
        Configs =
        [
            new(Enable, "true"),
            new("durability", "fsync"),
            new("cleanup.policy", "delete"),
            new("message.timestamp.type", "LogAppendTime"),
            new("compression.type", "producer"),
            new("max.message.bytes", $"{client.OneOf(DeadLetterLedger.BatchBytesMin, 100_000)}"),
        ],
    };

    private async EngineTask Delete() => await _admin.DeleteTopics([Topic], TimeoutMs);

    private async EngineTask SetLevel(short level, FeatureUpdateKind kind) =>
        await _admin.Features.Update([new(Features.ShareVersion, level, kind)], TimeoutMs);

    private async EngineTask Allow(string value) =>
        await _admin.AlterConfigs(ConfigResourceKind.Topic, Topic, [new(Enable, value)], TimeoutMs);

    private async EngineTask Name(string? topic) => await _admin.AlterConfigs(
        ConfigResourceKind.Group,
        plan.Group,
        [
            new(DeadLetterLedger.TopicConfig, topic),
            new(DeadLetterLedger.CopyConfig, plan.CopiesRecords ? "true" : "false"),
        ],
        TimeoutMs);
}
