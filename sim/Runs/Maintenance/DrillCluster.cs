using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Settings;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>
/// A cluster with default settings, on which an operator rehearses a restore. It has a world of its own,
/// because a restore takes a cluster back in time, which the oracles of a run cannot follow.
/// </summary>
internal sealed class DrillCluster(
    World parent, string clusterId, int[] controllers, int[] brokers, long laterMs = 0)
{
    /// <summary>The coordinators look for expired state so often.</summary>
    public const long ExpiryEveryMs = 500;

    private const long LimitMs = 300_000;
    private const long LookEveryMs = 100;

    private readonly SortedDictionary<int, Testbed.Node.Node> _running = [];
    private int _lastClient = 100;

    public World World { get; } = new(new WorldOptions
    {
        Seed = parent.Seed,
        StartWallMs = parent.Options.StartWallMs + parent.Now.MsSince(default) + laterMs,
        HasCheapKeys = true,
    });

    public List<int> Nodes { get; } = [.. controllers.Union(brokers)];

    /// <summary>The messages with which nodes have ended by themselves.</summary>
    public SortedDictionary<int, string> Refusals { get; } = [];

    /// <summary>If set, a machine that starts runs this instead of its node.</summary>
    public Func<IShard, NodeSettings, EngineTask>? Tool { get; set; }

    public SimNode Machine(int node) => World.Node(new NodeId(node));

    public Testbed.Node.Node? Running(int node) => _running.GetValueOrDefault(node);

    public void Start(int node)
    {
        Refusals.Remove(node);
        if (World.Nodes.All(it => it.Id.Value != node))
        {
            var options = new NodeOptions { DiskNames = DisksOf(node) };
            World.AddNode(new NodeId(node), shard => _ = Run(shard, node), options);
        }
        else if (Machine(node).Shard is null)
        {
            World.Restart(new NodeId(node));
        }
    }

    /// <summary>Shuts a node down cleanly, or ends one that is still starting.</summary>
    public void Stop(int node, Action onEnded)
    {
        if (Running(node) is { } running)
        {
            Machine(node).Shard!.Post(new ClosureWork(() => _ = ShutDown()), 0);
        }
        else
        {
            World.At(World.Now, Finish);
        }

        async EngineTask ShutDown()
        {
            await running.Stop();
            World.At(World.Now, Finish);
        }

        void Finish()
        {
            End(node);
            onEnded();
        }
    }

    public void End(int node, CrashKind kind = CrashKind.Process)
    {
        _running.Remove(node);
        if (Machine(node).Shard is not null)
        {
            Machine(node).Crash(kind);
        }
    }

    /// <summary>Runs the world until the condition holds. Returns false if it never does.</summary>
    public bool Until(Func<bool> condition, long limitMs = LimitMs)
    {
        var deadline = World.Now.PlusMs(limitMs);
        while (!condition() && World.Violation is null && World.Now < deadline)
        {
            World.RunForMs(LookEveryMs);
        }
        return condition();
    }

    /// <summary>Runs a client's program. Kills it and returns null if it does not end in time.</summary>
    public T? Ask<T>(Func<ClusterQueries, EngineTask<T>> program, long limitMs = LimitMs)
        where T : class
    {
        T? result = null;
        var id = new NodeId(++_lastClient);
        World.AddNode(id, shard => _ = Run(shard));
        Until(() => result is not null, limitMs);
        World.Crash(id, CrashKind.Process);
        return result;

        async EngineTask Run(IShard shard)
        {
            var options = new ClusterOptions { Bootstrap = [.. brokers.Select(AddressOf)] };
            result = await program(new ClusterQueries(new ClusterClient(shard, options)));
        }
    }

    /// <summary>
    /// Returns null once all brokers run without such a problem, and otherwise one problem.
    /// </summary>
    public string? AwaitHealth(Predicate<ClusterProblem> counts)
    {
        const long WaitMs = 60_000;
        var (problem, deadline) = ((string?)"", World.Now.PlusMs(WaitMs));
        while (problem is not null && World.Violation is null && World.Now < deadline)
        {
            Until(() => _running.Count == Nodes.Count, WaitMs);
            problem = Refusals.Values.FirstOrDefault() ?? Ask(HealthCheck.Run) switch
            {
                null => "the health check does not end",
                var check when check.Running.Count() < brokers.Length => "a broker does not run",
                var check => check.Problems.Find(counts)?.Words,
            };
            World.RunForMs(problem is null ? 0 : 5 * LookEveryMs);
        }
        return problem;
    }

    private static NetworkAddress AddressOf(int node) => new(HostOf(node), NodeProperties.Port);

    private static string HostOf(int node) => SimNode.HostOf(new NodeId(node));

    private static string[] DisksOf(int node) => node % 2 == 0 ? ["data", "more"] : ["data"];

    private async EngineTask Run(IShard shard, int id)
    {
        var settings = SettingsOf(id);
        if (Tool is { } tool)
        {
            await tool(shard, settings);
            return;
        }
        var node = new Testbed.Node.Node(shard, settings);
        var problem = node.Listen() ?? (await node.Boot()).Problem;
        if (problem is null)
        {
            _running[id] = node;
            problem = await node.WaitForFatalError();
        }
        if (!node.IsStopping)
        {
            Refusals[id] = problem;
            World.At(World.Now, () => End(id));
        }
    }

    private NodeSettings SettingsOf(int node)
    {
        var (isBroker, isController) = (brokers.Contains(node), controllers.Contains(node));
        var voters = controllers.Select(static it => $"{it}@{HostOf(it)}:{NodeProperties.ControllerPort}");
        var own = $"CONTROLLER://{HostOf(node)}:{NodeProperties.ControllerPort}";
        KeyValuePair<string, string>[] properties =
        [
            new("node.id", $"{node}"),
            new("cluster.id", clusterId),
            new("log.dirs", string.Join(',', DisksOf(node))),
            new("process.roles", Both("broker", "controller")),
            new("listeners", Both($"PLAINTEXT://{AddressOf(node)}", own)),
            new("controller.listener.names", "CONTROLLER"),
            new("controller.quorum.voters", string.Join(',', voters)),
            .. laterMs == 0 ? [] : (KeyValuePair<string, string>[])
            [
                new("offsets.retention.check.interval.ms", $"{ExpiryEveryMs}"),
                new("transaction.remove.expired.transaction.cleanup.interval.ms", $"{ExpiryEveryMs}"),
            ],
        ];
        return NodeSettingsReader.Read(properties, HostOf(node)).Settings!;

        string Both(string ofBroker, string ofController) =>
            !isController ? ofBroker : isBroker ? $"{ofBroker},{ofController}" : ofController;
    }
}
