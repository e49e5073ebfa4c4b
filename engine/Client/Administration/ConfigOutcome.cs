using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of changing the settings of one resource.</summary>
public sealed record ConfigOutcome(string Name, ErrorCode Error, string? Message);
