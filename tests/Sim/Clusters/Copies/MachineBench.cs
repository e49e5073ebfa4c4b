using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Sim;
using Xunit;
using Files = System.Collections.Generic.SortedDictionary<string, byte[]>;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// Runs the controllers 1 to 3, which are also brokers, and the broker 4. Further machines can run copies of
/// their disks. The last digit of a machine's number is its node id, and its host is "n" and that number.
/// </summary>
internal sealed class MachineBench : IOracle
{
    public const int OnlyBroker = 4;
    public const long SessionMs = 9_000;

    private readonly bool _isDynamic;
    private readonly SortedDictionary<int, BenchMachine> _machines = [];

    public MachineBench(bool isDynamic, long postDelayMsMax = 0)
    {
        World = new(new WorldOptions { Seed = 7, PostDelayTicksMax = postDelayMsMax * Instant.TicksPerMs });
        _isDynamic = isDynamic;
        World.Trace.AddOracle(this);
        foreach (var id in All)
        {
            Add(id, Controllers, disks: null);
        }
        AwaitServing(All);
        World.RunForMs(2_000);
    }

    public static int[] Controllers => [1, 2, 3];

    public static int[] All => [1, 2, 3, OnlyBroker];

    public World World { get; }

    public BenchMachine this[int machine] => _machines[machine];

    /// <summary>The node id of the quorum's leader, as a machine knows it.</summary>
    public int LeaderAt(int machine) => this[machine].Node.Quorum!.LiveLeader.Value;

    public static string AddressOf(int machine) => $"n{machine}:9093";

    /// <summary>Starts a machine whose settings name the controllers on the given machines.</summary>
    /// <param name="number">The machine's number.</param>
    /// <param name="controllers">The numbers of the machines that the settings name.</param>
    /// <param name="disks">The contents of its disks; null for empty ones.</param>
    /// <param name="settings">Further settings, as name=value.</param>
    public BenchMachine Add(int number, int[] controllers, List<Files>? disks, params string[] settings)
    {
        var machine = _machines[number] = new BenchMachine(number);
        machine.Settings["node.id"] = $"{number % 10}";
        machine.Settings["cluster.id"] = "original";
        machine.Settings["log.dirs"] = "data,more";
        machine.Settings["controller.listener.names"] = "CONTROLLER";
        machine.Settings["process.roles"] = number % 10 == OnlyBroker ? "broker" : "broker,controller";
        machine.Settings["listeners"] = $"PLAINTEXT://n{number}:9092"
            + (number % 10 == OnlyBroker ? "" : $",CONTROLLER://{AddressOf(number)}");
        machine.Settings[_isDynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters"] =
            string.Join(',', controllers.Select(it => (_isDynamic ? "" : $"{it % 10}@") + AddressOf(it)));
        foreach (var setting in settings)
        {
            machine.Settings[setting.Split('=')[0]] = setting.Split('=')[1];
        }
        var options = new NodeOptions { DiskNames = ["data", "more"] };
        var node = World.AddNode(new NodeId(number), shard => _ = Run(shard, machine), options);
        foreach (var (disk, files) in node.Disks.Zip(disks ?? []))
        {
            disk.Restore(files);
        }
        return machine;
    }

    /// <summary>Creates a topic with one partition on the given brokers.</summary>
    public void CreateTopic(string name, int[] replicas)
    {
        World.AddNode(new NodeId(100), shard =>
        {
            var client = new ClusterClient(shard, new ClusterOptions { Bootstrap = [new("n1", 9092)] });
            _ = new Admin(client).CreateTopics([new NewTopic(name) { Assignment = [replicas] }], 5_000);
        });
        World.RunForMs(2_000);
    }

    public List<Files> Snapshot(int machine) =>
        [.. World.Node(new NodeId(machine)).Disks.Select(static disk => disk.Snapshot())];

    public SimDisk FirstDisk(int machine) => World.Node(new NodeId(machine)).Disks[0];

    public void Crash(int machine, CrashKind kind = CrashKind.Process)
    {
        World.Crash(new NodeId(machine), kind);
        this[machine].Forget();
    }

    public void Start(int machine) => World.Restart(new NodeId(machine));

    /// <summary>Shuts a node down cleanly, and ends its process.</summary>
    public void Stop(int machine)
    {
        this[machine].Stop.Complete(true);
        Until(() => this[machine].HasStopped);
        Crash(machine);
    }

    /// <summary>Returns the milliseconds until all these machines serve.</summary>
    public long AwaitServing(params int[] machines) => Until(
        () => machines.All(it => this[it].IsBooted && this[it].Node.Describe(false).NotReady is null));

    /// <summary>Returns the milliseconds until the condition holds.</summary>
    public long Until(Func<bool> condition)
    {
        var began = World.Now;
        while (!condition())
        {
            var problems = string.Join("; ", _machines.Values.Select(static it => it.Problem));
            Assert.True(World.RunForMs(10), $"{World.Violation}");
            Assert.True(World.Now.MsSince(began) < 60_000, $"does not happen: {problems}");
        }
        return World.Now.MsSince(began);
    }

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened) =>
        _machines.GetValueOrDefault(node.Value)?.Events.Add(happened.Name);

    private async EngineTask Run(IShard shard, BenchMachine machine)
    {
        var reading = NodeSettingsReader.Read(machine.Settings, $"n{machine.Number}");
        Assert.Empty(reading.Errors);
        var settings = reading.Settings!;
        if (machine.Relocation is { } options)
        {
            machine.Problem = await new Relocation(shard, settings, options).Run();
            machine.HasStopped = true;
            return;
        }
        if (_isDynamic && Controllers.Contains(machine.Number))
        {
            var format = new NodeFormatOptions { InitialVoters = Founders(), IgnoresFormatted = true };
            Assert.Null(await NodeFormat.Run(shard, settings, format));
        }
        machine.Node = new Testbed.Node.Node(shard, settings);
        machine.Stop = new EngineOp<bool>(shard);
        machine.Problem = machine.Node.Listen() ?? (await machine.Node.Boot()).Problem;
        machine.IsBooted = machine.Problem is null;
        await machine.Stop;
        await machine.Node.Stop();
        machine.HasStopped = true;
    }

    private static List<Voter> Founders() =>
    [
        .. Controllers.Select(static id => new Voter(new ReplicaKey(new NodeId(id), new Uuid(1, (ulong)id)))
        {
            Endpoints = [new VoterEndpoint("CONTROLLER", new NetworkAddress($"n{id}", 9093))],
        }),
    ];
}
