using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Collects trace events for the partitions and brokers that a controller operation changed.
/// </summary>
internal sealed class DecisionFacts
{
    private readonly List<PartitionChanged> _partitions = [];
    private readonly List<BrokerChanged> _brokers = [];

    /// <param name="records">The records that the operation produced.</param>
    /// <param name="before">The metadata before the records.</param>
    /// <param name="after">The metadata after the records.</param>
    /// <param name="self">The controller's node id.</param>
    public DecisionFacts(
        IReadOnlyList<IMetadataRecord> records, MetadataImage before, MetadataImage after, NodeId self)
    {
        var changes = records.OfType<PartitionChangeRecord>()
            .Where(change => after.Topic(change.TopicId)?.Has(change.PartitionId) == true)
            .ToList();
        foreach (var change in changes)
        {
            var topic = after.Topic(change.TopicId)!;
            var known = before.Topic(change.TopicId);
            _partitions.Add(new PartitionChanged(
                new TopicPartition(topic.Name, change.PartitionId),
                known?.Has(change.PartitionId) == true ? known.Partitions[change.PartitionId] : null,
                topic.Partitions[change.PartitionId],
                changes.Count - _partitions.Count - 1));
        }
        if (records.Any(static one => one is RegisterBrokerRecord or BrokerRegistrationChangeRecord))
        {
            _brokers.AddRange(after.Brokers
                .Where(broker => (before.Broker(broker.Id)?.IsActive == true) != broker.IsActive)
                .Select(broker => new BrokerChanged(
                    broker.Id, broker.Epoch, broker.IsActive, IsOwn: broker.Id == self)));
        }
    }

    public void Tell(ITrace trace)
    {
        foreach (var broker in _brokers)
        {
            trace.Emit(broker);
        }
        foreach (var partition in _partitions)
        {
            trace.Emit(partition);
        }
    }
}
