namespace Testbed.Node.Requests.Reading;

/// <summary>
/// The bit fields of authorized operations in responses (KIP-430). There is no authorizer, so every client
/// may perform all operations of a resource type.
/// </summary>
internal static class AuthorizedOperations
{
    /// <summary>The value for a request that did not ask for authorized operations.</summary>
    public const int NotAsked = int.MinValue;

    /// <summary>READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS.</summary>
    public const int Topic = 0b1101_1111_1000;

    /// <summary>READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS.</summary>
    public const int Group = 0b1101_0100_1000;

    /// <summary>
    /// CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE.
    /// </summary>
    public const int Cluster = 0b1_1111_1010_0000;
}
