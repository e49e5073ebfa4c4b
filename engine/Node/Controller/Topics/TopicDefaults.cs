namespace Testbed.Node.Controller;

/// <summary>num.partitions and default.replication.factor, used where CreateTopics specifies -1.</summary>
public sealed record TopicDefaults(int PartitionCount, int ReplicationFactor);
