using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>A record returned by a poll. Its bytes are not pooled, so callers may keep them.</summary>
public readonly record struct ConsumedRecord(
    Offset Offset,
    long TimestampMs,
    TimestampType TimestampType,
    ReadOnlyMemory<byte>? Key,
    ReadOnlyMemory<byte>? Value,
    IReadOnlyList<ConsumedHeader> Headers);
