using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The settings of one resource, such as a topic or broker, in response order.</summary>
public sealed record ConfigDescription(
    string Name, ErrorCode Error, string? Message, IReadOnlyList<ConfigEntry> Entries);
