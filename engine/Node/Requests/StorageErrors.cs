using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>Translates KAFKA_STORAGE_ERROR for clients that predate this error code (KIP-112).</summary>
internal static class StorageErrors
{
    /// <summary>
    /// Replaces the error with NOT_LEADER_OR_FOLLOWER in old versions, so that the client looks for another
    /// leader. Old clients would not retry an error code that they do not know.
    /// </summary>
    /// <param name="error">The error of a partition.</param>
    /// <param name="version">The version of the response.</param>
    /// <param name="firstVersion">The first version of this API that supports KAFKA_STORAGE_ERROR.</param>
    public static ErrorCode FitVersion(ErrorCode error, short version, short firstVersion) =>
        error == ErrorCode.KafkaStorageError && version < firstVersion
            ? ErrorCode.NotLeaderOrFollower
            : error;
}
