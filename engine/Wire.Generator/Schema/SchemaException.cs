using System;

namespace Testbed.Wire.Generator.Schema;

/// <summary>An error in a schema file. It is reported as a compile error at its line.</summary>
internal sealed class SchemaException(int line, string text) : Exception(text)
{
    /// <summary>The zero-based line number in the schema file.</summary>
    public int Line { get; } = line;
}
