using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Maintenance.Procedures;

/// <summary>Keeps new replicas away from a drained broker, until it is added again or removed.</summary>
internal sealed class BrokerCordon(ProcedureRun run, HealthWaits health, ProcedureSteps steps, int broker)
{
    private const string Setting = "cordoned.log.dirs";
    private const string All = "*";

    public async EngineTask Set()
    {
        var levels = await steps.Levels();
        var present = await Present();
        if (present is null || !levels.Features.Any(static it =>
            it is { Name: Features.MetadataVersion, Finalized: >= MetadataVersions.WithCordons }))
        {
            run.Note($"broker {broker} may get replicas of new topics, because a cordon needs "
                + (present is null ? "it running. Drain it again after its start" : "metadata.version 4.3"));
        }
        else if (present.Value != All)
        {
            var former = string.IsNullOrEmpty(present.Value) ? "" : $", instead of only {present.Value}";
            await Change($"cordon all directories of broker {broker}{former}", All);
        }
    }

    public async EngineTask Lift()
    {
        if (await Present() is { Value: All, Source: DescribedConfigSource.DynamicBroker })
        {
            await Change($"lift the cordon of broker {broker}", null);
        }
    }

    /// <summary>Returns null if the broker does not answer, or does not know the setting.</summary>
    private EngineTask<DescribedConfig?> Present() => run.Ask(async () =>
        await health.LookOnce() is var now && now.IsBroker(broker) && !now.Misses(broker)
            ? (await run.Queries.SettingsOf(broker)).FirstOrDefault(static it => it.Name == Setting)
            : null);

    /// <summary>Waits until the broker has the value, because the next plan asks it.</summary>
    private EngineTask Change(string action, string? value) => steps.Change(action, async () =>
    {
        await run.Queries.Alter(ConfigResourceKind.Broker, $"{broker}", [new(Setting, value)]);
        var isSet = await Present() is { Value: All, Source: DescribedConfigSource.DynamicBroker };
        return value is null && isSet ? $"broker {broker} still has its cordon" : null;
    });
}
