using System;
using Testbed.Foundation;

namespace Testbed.Wire;

/// <summary>A Kafka protocol message or record. One generated class covers all its versions.</summary>
public interface IMessage
{
    /// <summary>
    /// Writes the body, without header or length. Throws <see cref="InvariantException"/> if the version is
    /// unsupported. Also throws if the version lacks a field that has a non-default value, unless the schema
    /// marks that field as ignorable.
    /// </summary>
    void Write(WireWriter w, short version);
}

/// <summary>The static members of a generated message class.</summary>
public interface IMessage<TSelf> : IMessage
    where TSelf : IMessage<TSelf>
{
    /// <summary>
    /// Reads a body. Byte fields are slices of the input, not copies. Throws
    /// <see cref="MalformedMessageException"/> for invalid bytes. An unsupported version fails an assertion.
    /// </summary>
    static abstract TSelf Read(ref WireReader r, short version);

    static abstract short LowestVersion { get; }

    static abstract short HighestVersion { get; }

    /// <summary>
    /// The first version with compact lengths and tagged fields (KIP-482), or short.MaxValue if there is
    /// none.
    /// </summary>
    static abstract short FirstFlexibleVersion { get; }
}

/// <summary>A tagged field that is not in the schema. It is written back unchanged (KIP-482).</summary>
public readonly record struct UnknownTag(uint Tag, ReadOnlyMemory<byte> Bytes);
