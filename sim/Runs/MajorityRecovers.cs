using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Sim.Clusters;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks that a cluster recovers without its lost nodes. It elects a controller and fences those nodes. Each
/// partition with a complete replica gets a leader, takes the other replicas into its ISR, and commits.
/// </summary>
internal sealed class MajorityRecovers(Cluster cluster, List<int> lost)
{
    public const string PromiseId = "V6";

    // Clients may still write, so a leader must commit only what it had at the first look.
    private readonly Dictionary<(Uuid Topic, int Index, LeaderEpoch Epoch), Offset> _ends = [];

    /// <summary>A quorum on unformatted disks needs all voters until it has formed.</summary>
    public bool NeedsAllVoters =>
        cluster.Plan.FirstVoters.Any(id => !lost.Contains(id.Value) && IsNewcomer(id));

    private string Situation =>
        lost.Count > 0 ? $"without node {string.Join(" and ", lost)}" : "although the damage is elsewhere";

    /// <summary>Returns the violation that remains if nothing changes any more, or null.</summary>
    public BrokenPromise? Unfinished()
    {
        if (NeedsAllVoters)
        {
            return null;
        }
        var image = cluster.NewestMetadata;
        var problems = cluster.Machines.Select(it => OfNode(it, image))
            .Concat(image.Topics.SelectMany(static it => it.Partitions, OfPartition));
        return problems.OfType<string>().FirstOrDefault() is { } problem
            ? new BrokenPromise(PromiseId, $"{Situation}, {problem}")
            : null;
    }

    /// <summary>Reads the disk, because a node without a quorum does not finish its start.</summary>
    private bool IsNewcomer(NodeId voter)
    {
        var file = StoredLogLocation.Find(cluster.World.Node(voter), MetadataQuorum.Directory)
            ?.Directory.Live.GetValueOrDefault(QuorumStateText.FileName) as FileNode;
        return file is null
            || QuorumStateText.TryParse(Encoding.UTF8.GetString(file.ReadAll())) is { IsNewcomer: true };
    }

    private string? OfNode(BrokerMachine machine, MetadataImage image)
    {
        var id = machine.Node.Id;
        if (lost.Contains(id.Value))
        {
            return image.Broker(id) is { IsFenced: false } ? $"broker {id} is not fenced" : null;
        }
        return machine.Running is not { Quorum.LiveLeader: var leader } ? $"node {id} does not start"
            : leader == NodeId.None || lost.Contains(leader.Value) ? $"node {id} finds no controller"
            : machine.IsBroker && image.Broker(id) is not { IsActive: true } ? $"broker {id} is not active"
            : null;
    }

    /// <summary>Damage to another log can also take the directory of a sound one offline.</summary>
    private bool IsDamaged(TopicImage topic, PartitionImage partition) =>
        cluster.World.Damage.ExcuseFor(new TopicPartition(topic.Name, partition.Index)) != Excuse.None
        || partition.Replicas.Select(cluster.Machine).Any(it => cluster.World.Damage.HasAnyOf(it.Node)
            && it.Running?.Directories.Any(static directory => directory.IsOffline) == true);

    /// <summary>
    /// The controller can assign a new replica to a disk that is destroyed before the broker creates the log.
    /// The broker cannot know then that the log was empty, so the partition waits for an operator.
    /// </summary>
    private bool IsOnDestroyedDisk(PartitionImage partition, int replica)
    {
        var machine = cluster.Machine(replica);
        var assigned = partition.DirectoryOf(replica);
        return machine.Node.Disks.Any(cluster.World.Damage.Forgets)
            && assigned != DirectoryIds.Unassigned
            && machine.Running?.Directories.All(directory => directory.Id != assigned) == true;
    }

    private string? OfPartition(TopicImage topic, PartitionImage partition)
    {
        var name = $"{topic.Name}-{partition.Index}";
        if (IsDamaged(topic, partition))
        {
            return null;
        }
        if (partition.Leader == NodeId.None)
        {
            var intact = partition.Doubted.Except(partition.Lossy);
            var complete = partition.Replicas.Where(partition.IsEligible).Concat(intact);
            return complete.Except(lost).Any(it => !IsOnDestroyedDisk(partition, it))
                ? $"{name} has no leader"
                : null;
        }
        var leader = cluster.Machine(partition.Leader.Value).Running;
        if (leader?.Partitions.Find(topic.Id, partition.Index) is not { IsLeader: true } replica)
        {
            return $"node {partition.Leader} does not lead {name}";
        }
        var key = (topic.Id, partition.Index, replica.Epoch);
        _ends.TryAdd(key, replica.Log.EndOffset);
        return !partition.Isr.Order().SequenceEqual(partition.Replicas.Except(lost).Order())
                ? $"the ISR of {name} stays {string.Join(',', partition.Isr)}"
            : replica.HasEnoughInSync && replica.HighWatermark < _ends[key]
                ? $"{name} commits nothing from offset {replica.HighWatermark}"
            : null;
    }
}
