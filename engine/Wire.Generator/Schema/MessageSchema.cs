using System.Collections.Generic;

namespace Testbed.Wire.Generator.Schema;

/// <summary>A parsed and validated schema file.</summary>
internal sealed class MessageSchema(MessageHeading heading, StructSchema root, List<StructSchema> structs)
{
    public MessageHeading Heading { get; } = heading;

    /// <summary>The struct with the message's top-level fields.</summary>
    public StructSchema Root { get; } = root;

    /// <summary>The nested structs, in order of declaration.</summary>
    public List<StructSchema> Structs { get; } = structs;
}
