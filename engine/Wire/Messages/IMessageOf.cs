namespace Testbed.Wire;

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
