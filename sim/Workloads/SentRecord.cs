using Testbed.Models.Histories;

namespace Testbed.Sim.Workloads;

/// <summary>A record that a producer workload has sent, with its operation in the client history.</summary>
internal readonly record struct SentRecord(
    int Partition, RecordIdentity Record, HistoryOperation Operation, long TimestampMs);
