using System.Collections.Generic;

namespace Testbed.Client;

/// <summary>The quotas of a user, a client id, a pair of both, or an IP address, in response order.</summary>
public sealed record QuotaDescription(
    IReadOnlyList<QuotaPart> Entity, IReadOnlyList<KeyValuePair<string, double>> Quotas);
