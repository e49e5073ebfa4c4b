namespace Testbed.Client;

/// <summary>A deadline of a batch: the end of its linger time, or its delivery timeout.</summary>
internal readonly record struct ProducerAlarm(ProducerBatch Batch, bool IsLinger);
