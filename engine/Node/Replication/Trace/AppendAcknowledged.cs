using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Trace event: the leader acknowledges to a producer that its records are committed.</summary>
public readonly record struct AppendAcknowledged(
    TopicPartition Partition, LeaderEpoch Epoch, Offset End) : ITraceEvent
{
    public string Name => "append-acknowledged";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("epoch", Epoch.Value);
        fields.Add("end", End.Value);
    }
}
