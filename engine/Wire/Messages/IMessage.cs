using Testbed.Foundation;

namespace Testbed.Wire;

/// <summary>A Kafka protocol message or record. One generated class covers all its versions.</summary>
public interface IMessage
{
    /// <summary>
    /// Writes the body, without header or length. Throws <see cref="InvariantException"/> if the version is
    /// unsupported, or if it lacks a field that is set and not ignorable.
    /// </summary>
    void Write(WireWriter w, short version);
}
