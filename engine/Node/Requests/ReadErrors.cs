using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>Chooses the error for a read that has failed.</summary>
internal static class ReadErrors
{
    /// <summary>The disk is not at fault if the replica was removed or moved during the read.</summary>
    public static ErrorCode Of(PartitionLog log) =>
        log.IsRetired ? ErrorCode.NotLeaderOrFollower : ErrorCode.KafkaStorageError;
}
