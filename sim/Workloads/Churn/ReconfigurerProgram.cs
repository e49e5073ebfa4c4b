using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A workload that sets and deletes dynamic configs, and checks that the metadata gets them. The <see
/// cref="LogAudit"/> checks that brokers follow the metadata.
/// </summary>
internal sealed class ReconfigurerProgram(ClientContext client, ReconfigurerPlan plan, Plan whole)
{
    private const int TimeoutMs = 2_000;

    private readonly Admin _admin = new(client.Cluster);

    // Another client, or an earlier request that arrives late, may overwrite a change at once.
    private bool _isAlone = !plan.IsForBrokers && !whole.Clients.Any(other => other.Id != plan.Id
        && other.Topic == plan.Topic && other is TunerPlan or ReconfigurerPlan { IsForBrokers: false });

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        var brokers = whole.Nodes.Where(static node => node.IsBroker).ToList();
        await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
        while (client.Expected.IsWorkTime)
        {
            List<AlterConfigOp> changes =
            [
                .. plan.Choices.Where(_ => random.Chance(1, 2)).Select(choice => new AlterConfigOp(
                    choice.Key, random.Chance(1, 3) ? null : choice.Value[random.Below(choice.Value.Count)])),
            ];
            var broker = random.Chance(1, 2) ? "" : $"{brokers[random.Below(brokers.Count)].Id}";
            await Alter(plan.IsForBrokers ? broker : plan.Topic, changes);
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
        }
    }

    private async EngineTask Alter(string name, List<AlterConfigOp> changes)
    {
        var kind = plan.IsForBrokers ? ConfigResourceKind.Broker : ConfigResourceKind.Topic;
        var told = await _admin.AlterConfigs(kind, name, changes, TimeoutMs);
        _isAlone &= told is { IsOk: true, Value.Error: ErrorCode.None or ErrorCode.UnknownTopicOrPartition }
            && whole.Faults.All(fault => new Instant(0).PlusMs(fault.AtMs) > client.Expected.Now);
        if (told is not { IsOk: true, Value.Error: ErrorCode.None })
        {
            return;
        }
        client.Shard.Trace.Mark(plan.IsForBrokers ? "client.broker-reconfigured" : "client.topic-tuned");
        var stored = client.Expected.Oracles.NewestMetadata.Configs(new((ConfigResourceType)kind, name));
        foreach (var lost in changes.Where(it => _isAlone && stored.GetValueOrDefault(it.Name) != it.Value))
        {
            var words = $"{name}: the metadata lacks an acknowledged change of {lost.Name}";
            client.Check(new BrokenPromise(SettingsTakeEffect.PromiseId, words));
        }
    }
}
