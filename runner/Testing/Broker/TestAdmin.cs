using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>Sends the admin requests of a test cluster, each with a short-lived client.</summary>
internal sealed class TestAdmin(IReadOnlyList<int> ports)
{
    /// <summary>Rules do not apply to this client.</summary>
    public const string ClientId = "testbed-test-cluster";

    private const long TimeoutMs = 30_000;
    private const long LookupMs = 10_000;

    public Task CreateTopic(string name, int partitions, IReadOnlyDictionary<string, string>? configs) =>
        Run(async cluster =>
        {
            var topic = new NewTopic(name, partitions) { Configs = [.. configs?.ToList() ?? []] };
            var made = await new Admin(cluster).CreateTopics([topic], TimeoutMs);
            var outcome = made.IsOk ? made.Value[0] : new TopicOutcome(name, made.Error, made.Message);
            if (outcome.Error != ErrorCode.None)
            {
                throw new TestClusterException(
                    $"The topic {name} was not created ({outcome.Error}). {outcome.Message}");
            }
            for (var index = 0; index < partitions; index++)
            {
                await FindLeader(cluster, new TopicPartition(name, index));
            }
            return 0;
        });

    public Task<int> LeaderOf(string topic, int partition) =>
        Run(cluster => FindLeader(cluster, new TopicPartition(topic, partition)));

    private static async EngineTask<int> FindLeader(ClusterClient cluster, TopicPartition partition)
    {
        var found = await cluster.FindLeader(partition, cluster.Shard.Now.PlusMs(LookupMs));
        return found.IsFound
            ? found.Leader.Node.Value
            : throw new TestClusterException($"{partition} has no leader ({found.Error}).");
    }

    private async Task<int> Run(Func<ClusterClient, EngineTask<int>> call)
    {
        var host = new ShardHost(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
        var result = 0;
        host.Start(shard => _ = Call(shard));
        return await host.Completion.ConfigureAwait(false) switch
        {
            null => result,
            var error => throw new TestClusterException(error.Message),
        };

        // An exception stops the shard.
        async EngineTask Call(IShard shard)
        {
            result = await call(new ClusterClient(shard, new ClusterOptions
            {
                Bootstrap = [.. ports.Select(static port => new NetworkAddress(PortReservation.Host, port))],
                Connections = new ConnectionOptions { ClientId = ClientId },
                AllowAutoTopicCreation = false,
                RetryBackoffMs = 10,
            }));
            host.Stop();
        }
    }
}
