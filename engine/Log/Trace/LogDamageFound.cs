using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>A read found corrupt data. That read fails, but the rest of the log is still served.</summary>
public readonly record struct LogDamageFound(TopicPartition Partition, string Reason) : ITraceEvent
{
    public string Name => "log-damage-found";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("reason", Reason);
    }
}
