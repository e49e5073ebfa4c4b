using System;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>The content of a SyncGroup response.</summary>
public sealed record SyncAnswer(ErrorCode Error)
{
    public string? ProtocolType { get; init; }

    public string? Protocol { get; init; }

    public ReadOnlyMemory<byte> Assignment { get; init; }
}
