using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;

namespace Testbed.Sim.Oracles;

/// <summary>One incarnation of a node, with the replicas that <see cref="LogAudit"/> examines.</summary>
internal sealed class AuditedNode(
    World world, SimNode machine, Testbed.Node.Node node, IReadOnlyDictionary<string, string> file,
    Func<Partition, AuditedReplica> adopt) : IMetadataWatcher
{
    private readonly Dictionary<Partition, AuditedReplica> _replicas = [];

    public SimNode Machine => machine;

    public bool IsServing => machine.View is not null && !node.IsStopping;

    /// <summary>Whether a backup of the plan pauses the node's compaction.</summary>
    public bool IsBackedUp => node.IsCompactionPaused && world.Trace.Marks.ContainsKey("commits-held");

    public DueWork Work { get; } = new();

    public WorkGetsDone Progress { get; } = new(world);

    public IEnumerable<AuditedReplica> Replicas => node.Partitions.All.Select(Of);

    public AuditedReplica? Find(TopicPartition name) =>
        node.Partitions.Find(name.Topic, name.Partition) is { } partition ? Of(partition) : null;

    public IReadOnlyList<int> AssignedTo(Partition partition) =>
        node.Metadata.Image.Topic(partition.TopicId)?.Partitions[partition.Name.Partition].Replicas ?? [];

    public ConfiguredValues ValuesOf(string topic) =>
        ConfiguredValues.Of(node.Metadata.Image, machine.Id, file, topic);

    /// <summary>
    /// Runs before the node's own watchers, so it sees the settings that they will replace.
    /// </summary>
    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        Work.OnConfigured(ValuesOf(""), world.Now);
        foreach (var partition in topics.SelectMany(node.Partitions.Of))
        {
            _ = Of(partition);
        }
    }

    private AuditedReplica Of(Partition partition)
    {
        var replica = _replicas.GetValueOrDefault(partition) ?? (_replicas[partition] = adopt(partition));
        replica.NoteSettings();
        return replica;
    }
}
