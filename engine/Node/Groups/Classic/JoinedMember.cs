using System;

namespace Testbed.Node.Groups;

/// <summary>A member as listed in the JoinGroup response to the group leader.</summary>
public readonly record struct JoinedMember(string Id, string? InstanceId, ReadOnlyMemory<byte> Metadata);
