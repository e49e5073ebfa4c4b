using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Runner;
using Testbed.Runner.Verifying;
using Testbed.Tests.Shared;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Benchmarks;

/// <summary>New local processes of one product. Each is a broker and a controller.</summary>
internal sealed class MeasuredCluster(NodeProgram program, int count) : IDisposable
{
    private const int Port = 18_092;
    private const int StartMaxMs = 300_000;

    private readonly string _network = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(255)}";
    private readonly TemporaryFolder _folder = new();
    private readonly GuardedProcess?[] _guards = new GuardedProcess?[count];

    /// <summary>The processes of the nodes 1, 2 and so on.</summary>
    public Process[] Nodes { get; } = new Process[count];

    public NetworkAddress Bootstrap => AddressOf(1);

    public NetworkAddress AddressOf(int id) => new($"{_network}.{id}", Port);

    public Uri MetricsOf(int id) => new($"http://{_network}.{id}:{Port + 2}/metrics");

    /// <summary>Formats and starts the nodes. Returns the time from their start until all serve.</summary>
    public async Task<TimeSpan> Start(params string[] settings)
    {
        var ids = Enumerable.Range(1, count).ToArray();
        var voters = string.Join(',', ids.Select(id => $"{id}@{_network}.{id}:{Port + 1}"));
        foreach (var id in ids)
        {
            await File.WriteAllLinesAsync(ConfigOf(id),
            [
                $"node.id={id}", "process.roles=broker,controller", $"log.dirs={_folder.PathOf($"{id}")}",
                $"listeners=PLAINTEXT://{AddressOf(id)},CONTROLLER://{_network}.{id}:{Port + 1}",
                "controller.listener.names=CONTROLLER", $"controller.quorum.voters={voters}",
                $"http.listener=http://{MetricsOf(id).Authority}",
                $"default.replication.factor={count}", $"offsets.topic.replication.factor={count}",
                $"share.coordinator.state.topic.replication.factor={count}",
                "share.coordinator.state.topic.min.isr=1", "group.share.assignment.interval.ms=0",
                $"min.insync.replicas={(count + 1) / 2}", .. settings,
            ]);
            await MeasuredProgram.Run(
                program.Format(ConfigOf(id), ["--cluster-id", "bWVhc3VyZWQtY2x1c3Rlcg"]));
        }
        var watch = Stopwatch.StartNew();
        await Boot(ids);
        return watch.Elapsed;
    }

    /// <summary>Starts nodes, and waits until each of them sees all brokers.</summary>
    public Task Boot(params int[] ids)
    {
        foreach (var id in ids)
        {
            _guards[id - 1]?.Dispose();
            _guards[id - 1] = new([program.Start(ConfigOf(id))], LogOf(id), static () => { });
            Nodes[id - 1] = Process.GetProcessById(_guards[id - 1]!.Id);
        }
        return BrokerMeasurement.OnShard(async connect =>
        {
            var shard = connect(Bootstrap).Shard;
            foreach (var id in ids)
            {
                while (!await SeesAll(shard, id))
                {
                    ThrowIfStuck(id, shard.Now.MsSince(new Instant(0)));
                    await shard.Delay(5);
                }
            }
        });
    }

    public void Dispose()
    {
        Array.ForEach(_guards, static it => it?.Dispose());
        _folder.Dispose();
    }

    private async EngineTask<bool> SeesAll(IShard shard, int id)
    {
        var connection = new BrokerConnection(shard, AddressOf(id), new ConnectionOptions());
        var sent = await connection.Send<MetadataResponse>(new MetadataRequest { Topics = [] }, new(5_000));
        connection.Close();
        return sent.Response?.Brokers.Count == count;
    }

    private void ThrowIfStuck(int id, long waitedMs)
    {
        if (Nodes[id - 1].HasExited || waitedMs > StartMaxMs)
        {
            throw new CommandException($"{File.ReadAllText(LogOf(id))}\nNode {id} does not start.");
        }
    }

    private string ConfigOf(int id) => _folder.PathOf($"{id}.properties");

    private string LogOf(int id) => _folder.PathOf($"{id}.log");
}
