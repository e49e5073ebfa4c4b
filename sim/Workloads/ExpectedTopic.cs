using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>The expected state of one topic, built from the clients' requests and results.</summary>
internal sealed class ExpectedTopic
{
    private readonly List<PartitionHistory> _partitions = [];
    private readonly List<HistoryPartition> _histories = [];
    private readonly List<StoredTimes> _times = [];

    private readonly ExpectedTopic? _earlier;

    /// <param name="plan">The topic's name, size and configs.</param>
    /// <param name="history">The history that all clients share.</param>
    /// <param name="earlier">The deleted topic that had the same name, if any.</param>
    public ExpectedTopic(TopicPlan plan, ClientHistory history, ExpectedTopic? earlier = null)
    {
        Plan = plan;
        _earlier = earlier;
        Latest = new LatestValues($"{plan.Name}-0");
        Values = new KeyedValues($"{plan.Name}-0");
        for (var i = 0; i < plan.Partitions; i++)
        {
            _partitions.Add(new PartitionHistory($"{plan.Name}-{i}"));
            if (!plan.IsCompacted)
            {
                _histories.Add(history.AddPartition($"{plan.Name}-{i}"));
                _times.Add(new StoredTimes());
            }
        }
    }

    public TopicPlan Plan { get; }

    public string Name => Plan.Name;

    /// <summary>The partition histories that are checked during the run.</summary>
    public IReadOnlyList<PartitionHistory> Partitions => _partitions;

    /// <summary>
    /// The partition histories that are checked after the run. Empty for compacted topics, which need not
    /// keep every record.
    /// </summary>
    public IReadOnlyList<HistoryPartition> Histories => _histories;

    /// <summary>The producers' record timestamps, by partition.</summary>
    public IReadOnlyList<StoredTimes> Times => _times;

    /// <summary>
    /// By partition, the offset below which a broker has confirmed the deletion of all records.
    /// </summary>
    public SortedDictionary<int, long> DeletedBelow { get; } = [];

    /// <summary>For a compacted topic, the expected latest value of each key.</summary>
    public LatestValues Latest { get; }

    /// <summary>For a compacted topic, the expected contents of each record.</summary>
    public KeyedValues Values { get; }

    /// <summary>For a topic with transactions, the records that the final read has returned.</summary>
    public List<(int Partition, Offset Offset, RecordIdentity Identity)> ReadBack { get; } = [];

    public TopicPartition Partition(int index) => new(Name, index);

    public void OnDeleted(int partition, Offset below) => DeletedBelow[partition] =
        long.Max(DeletedBelow.GetValueOrDefault(partition), below.Value);

    /// <summary>
    /// The weaker check after disk damage: a consumer reads only records that were sent. Records of an
    /// earlier topic with the same name are allowed, because the metadata log may have lost the deletion.
    /// </summary>
    public BrokenPromise? CheckContent(int partition, long offset, RecordIdentity record)
    {
        var broken = Partitions[partition].CheckContent(offset, record);
        return _earlier is not null && broken is not null
            ? _earlier.CheckContent(partition, offset, record)
            : broken;
    }
}
