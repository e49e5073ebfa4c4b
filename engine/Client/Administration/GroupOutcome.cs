using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of a change to one group.</summary>
public sealed record GroupOutcome(string Id, ErrorCode Error, string? Message);
