using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>Error messages for batches whose records compaction cannot read.</summary>
internal static class RecordProblem
{
    public const string OfOffsets = "has records whose offsets do not ascend within it";

    public static string Of(RecordFault fault) => $"has a malformed record: {fault}";

    public static CleanFailure FailureOf(DecompressStatus status, MemoryBudget memory) => CleanFailure.Of(
        status == DecompressStatus.Corrupt ? CleanStatus.Damaged : CleanStatus.Uncleanable,
        Of(status, memory));

    private static string Of(DecompressStatus status, MemoryBudget memory) => status switch
    {
        DecompressStatus.Corrupt => "has compressed records that are damaged",
        DecompressStatus.TooLarge =>
            $"has records that decompress to more than {memory.WholeBatchBytes} bytes, {memory.Origin}",
        DecompressStatus.Unavailable => "has an unknown compression codec",
        _ => throw new InvariantException($"{status} is no problem"),
    };
}
