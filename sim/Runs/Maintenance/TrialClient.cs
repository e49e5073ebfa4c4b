using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Workloads;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>Lets a trial use the client of the health-watcher, and runs the world meanwhile.</summary>
internal sealed class TrialClient(MaintenanceStage stage, Instant until)
{
    private const long RequestMs = 5_000;
    private const long WorkMs = 30_000;

    private ClientContext Client => stage.Health.Client!;

    private World World => stage.World;

    /// <summary>Runs the world until the client has done this, and returns whether it worked.</summary>
    public bool Do(Func<EngineTask<bool>> work)
    {
        bool? hasSucceeded = null;
        Client.Shard.Post(new ClosureWork(() => _ = Work()), 0);
        World.RunWhile(() => hasSucceeded is null, Instant.Min(World.Now.PlusMs(WorkMs), until));
        return hasSucceeded == true && World.Violation is null;

        async EngineTask Work() => hasSucceeded = await work();
    }

    /// <summary>Creates a topic that syncs and keeps all records, whatever the defaults are.</summary>
    public async EngineTask<bool> Create(
        string name, IReadOnlyList<IReadOnlyList<int>> replicas, int minInSync, bool isUnclean = false)
    {
        var topic = new NewTopic(name)
        {
            Assignment = replicas,
            Configs =
            [
                new("cleanup.policy", "delete"), new("durability", "fsync"), new("retention.ms", "-1"),
                new("retention.bytes", "-1"), new("min.insync.replicas", $"{minInSync}"),
                new("unclean.leader.election.enable", isUnclean ? "true" : "false"),
            ],
        };
        var created = await new Admin(Client.Cluster).CreateTopics([topic], RequestMs);
        await Client.Shard.Delay(1_000);
        return created.Value is [{ Error: ErrorCode.None }];
    }
}
