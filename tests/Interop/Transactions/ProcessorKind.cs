namespace Testbed.Tests.Interop;

/// <summary>A program that consumes, transforms and produces records in transactions.</summary>
public enum ProcessorKind
{
    /// <summary>`java/WordCount.java`, on Kafka Streams.</summary>
    Streams,

    /// <summary>The same program with group.protocol=streams (KIP-1071).</summary>
    StreamsGroup,

    /// <summary>
    /// Kafka's TransactionalMessageCopier. It stands in for verifiable-producer, which never begins a
    /// transaction. It exits when it has copied the records that existed at its start.
    /// </summary>
    JavaCopier,

    /// <summary>`python/copy_confluent.py`.</summary>
    ConfluentPython,

    /// <summary><see cref="ConfluentCopier"/>.</summary>
    ConfluentDotNet,
}
