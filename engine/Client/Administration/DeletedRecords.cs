using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of DeleteRecords: the partition's new log start offset, or an error.</summary>
public sealed record DeletedRecords(TopicPartition Partition, ErrorCode Error, Offset Begin);
