using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>Creates the topics of a test cluster, and finds and moves their leaders.</summary>
internal sealed class TestTopics(BrokerSet brokers, TestAdmin admin)
{
    private const long LookupMs = 10_000;

    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FailoverPoll = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, bool> _leftovers = new();

    public int UsualPartitions => brokers.All[0].Settings.Values.Int("num.partitions");

    /// <summary>
    /// Lets the next test create these topics again, although an earlier test has left them.
    /// </summary>
    public void AllowAgain(IEnumerable<string> names) => names.ToList().ForEach(it => _leftovers[it] = true);

    /// <summary>Returns true if the topic is new.</summary>
    public async Task<bool> Create(
        string name, int partitions, IReadOnlyDictionary<string, string>? configs, IfExists ifExists)
    {
        if (ifExists == IfExists.Refuse && _leftovers.TryRemove(name, out _))
        {
            ifExists = IfExists.Replace;
        }
        var image = await MetadataWaits.NewestImage(brokers.Serving).ConfigureAwait(false);
        if (image.Topic(name) is { } known && ifExists != IfExists.Refuse)
        {
            var stored = image.Configs(new ConfigResource(ConfigResourceType.Topic, name));
            var mayReplace = ifExists == IfExists.Replace;
            var difference = known.Partitions.Count != partitions
                ? $"with {known.Partitions.Count} partitions, not {partitions}"
                : configs?.Except(stored).Select(static it => $"without {it.Key}={it.Value}")
                    .FirstOrDefault();
            var hasMoreConfigs = stored.Count > (configs?.Count ?? 0);
            if (ifExists == IfExists.Keep || (difference is null && !(mayReplace && hasMoreConfigs)))
            {
                return false;
            }
            if (!mayReplace)
            {
                throw new TestClusterException(
                    $"The topic {name} exists {difference}. Use another name, or reset the cluster.");
            }
            await Delete(name).ConfigureAwait(false);
        }
        var topic = new NewTopic(name, partitions) { Configs = [.. configs?.ToList() ?? []] };
        await admin.Do(cluster => Create(cluster, topic)).ConfigureAwait(false);
        await MetadataWaits.ForTopic(brokers.All, name).ConfigureAwait(false);
        return true;
    }

    public async Task<int> LeaderOf(TopicPartition partition)
    {
        var waited = Stopwatch.StartNew();
        while (await admin.Run(cluster => FindLeader(cluster, partition)).ConfigureAwait(false) is var leader
            && waited.Elapsed < FailoverMax)
        {
            if (brokers.Find(leader).IsServing)
            {
                return leader;
            }
            await Task.Delay(FailoverPoll).ConfigureAwait(false);
        }
        throw new TestClusterException(
            $"The leader of {partition} is down or paused. Only a majority of the controllers can "
                + "elect another, and the first three brokers are the controllers.");
    }

    /// <summary>
    /// Makes the broker the partition's preferred leader, and elects it. A broker without a replica takes
    /// over the replica of the old leader.
    /// </summary>
    public async Task<int> MoveLeader(TopicPartition partition, int? wanted)
    {
        var old = await LeaderOf(partition).ConfigureAwait(false);
        var image = await MetadataWaits.NewestImage(brokers.Serving).ConfigureAwait(false);
        var replicas = image.Topic(partition.Topic)!.Partitions[partition.Partition].Replicas.ToList();
        var others = brokers.Serving.Select(static it => it.Id).Where(id => id != old)
            .OrderByDescending(replicas.Contains);
        var leader = wanted ?? others.Cast<int?>().FirstOrDefault()
            ?? throw new TestClusterException($"No other broker is up, so {partition} cannot move.");
        if (!brokers.Find(leader).IsServing)
        {
            throw new TestClusterException($"Broker {leader} is down or paused, so it cannot lead.");
        }
        replicas.Remove(replicas.Contains(leader) ? leader : old);
        await admin.Do(cluster => Elect(cluster, partition, [leader, .. replicas])).ConfigureAwait(false);
        await MetadataWaits.ForLeader(brokers.All, partition, leader).ConfigureAwait(false);
        return leader;
    }

    private static async EngineTask Create(ClusterClient cluster, NewTopic topic)
    {
        var made = await new Admin(cluster).CreateTopics([topic], TestAdmin.TimeoutMs);
        var outcome = made.IsOk ? made.Value[0] : new TopicOutcome(topic.Name, made.Error, made.Message);
        if (outcome.Error != ErrorCode.None)
        {
            throw new TestClusterException(
                $"The topic {topic.Name} was not created ({outcome.Error}). {outcome.Message}");
        }
        for (var index = 0; index < topic.PartitionCount; index++)
        {
            await FindLeader(cluster, new TopicPartition(topic.Name, index));
        }
    }

    private static async EngineTask<int> FindLeader(ClusterClient cluster, TopicPartition partition)
    {
        var found = await cluster.FindLeader(partition, cluster.Shard.Now.PlusMs(LookupMs));
        return found.IsFound
            ? found.Leader.Node.Value
            : throw new TestClusterException($"{partition} has no leader ({found.Error}).");
    }

    private static async EngineTask Elect(ClusterClient cluster, TopicPartition partition, int[] replicas)
    {
        var (admin, action) = (new PartitionAdmin(cluster), $"move the leader of {partition}");
        var deadline = cluster.Shard.Now.PlusMs(TestAdmin.TimeoutMs);
        var moved = await admin.Reassign(new() { [partition] = replicas }, TestAdmin.TimeoutMs);
        var outcome = TestAdmin.Require(moved, action)[0];
        TestAdmin.Require(outcome.Error, action, outcome.Message);

        // The election fails until the new leader is in sync.
        do
        {
            await cluster.Shard.Delay(TestAdmin.PollMs);
            var elected =
                await admin.ElectLeaders(LeaderElectionType.Preferred, [partition], TestAdmin.TimeoutMs);
            outcome = TestAdmin.Require(elected, action)[0];
        }
        while (outcome.Error == ErrorCode.PreferredLeaderNotAvailable && cluster.Shard.Now < deadline);
        if (outcome.Error != ErrorCode.ElectionNotNeeded)
        {
            TestAdmin.Require(outcome.Error, action, outcome.Message);
        }
    }

    private async Task Delete(string name)
    {
        var result = await admin.Run(cluster => new Admin(cluster).DeleteTopics([name], TestAdmin.TimeoutMs))
            .ConfigureAwait(false);
        TestAdmin.Require(result.Value?[0].Error ?? result.Error, $"delete the topic {name}");
        await MetadataWaits.ForImage(
            brokers.All, image => image.Topic(name) is null ? null : $"{name} exists").ConfigureAwait(false);
    }
}

/// <summary>Says what the creation of a topic does if its name is taken.</summary>
internal enum IfExists
{
    Refuse,

    /// <summary>Accepts a topic that has the wanted partitions and configs.</summary>
    Accept,

    /// <summary>Accepts any topic.</summary>
    Keep,

    /// <summary>Deletes a topic that differs from the wanted one, and creates it anew.</summary>
    Replace,
}
