using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A log is corrupt or cannot be written. Requests for its partition now fail with KAFKA_STORAGE_ERROR.
/// </summary>
public readonly record struct LogWentOffline(TopicPartition Partition, string Reason) : ITraceEvent
{
    public string Name => "log-went-offline";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("reason", Reason);
    }
}
