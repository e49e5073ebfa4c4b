namespace Testbed.Testing.Common;

/// <summary>
/// The hazards that a search tries in runs of their own. <see cref="KafkaHazards"/> describes each.
/// </summary>
internal enum HazardKind
{
    Duplicate,
    Malformed,
    Tombstone,
    NullKey,
    OddHeaders,
    LargeRecord,
    Compression,
    UnorderedTimestamps,
    OffsetGaps,
    HugeOffset,
    MissingOffset,
    ExpiredRecords,
    MissingTopic,
    RecreatedTopic,
    NewPartition,
    IdlePartition,
    TopicOrder,
    AbortedInput,
    OpenTransaction,
    ExpiredProducer,
    LeaderLoss,
    RefusedInFlight,
    KafkaOutage,
    GracefulStop,
}
