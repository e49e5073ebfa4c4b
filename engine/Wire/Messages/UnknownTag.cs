using System;

namespace Testbed.Wire;

/// <summary>A tagged field that is not in the schema. It is written back unchanged (KIP-482).</summary>
public readonly record struct UnknownTag(uint Tag, ReadOnlyMemory<byte> Bytes);
