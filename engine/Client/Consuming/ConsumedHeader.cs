using System;

namespace Testbed.Client;

/// <summary>A header of a consumed record.</summary>
public readonly record struct ConsumedHeader(string Key, ReadOnlyMemory<byte>? Value);
