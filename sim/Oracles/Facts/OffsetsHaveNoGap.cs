using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that appended offsets increase, and that the metadata log has no gaps. Followers of other logs may
/// copy gaps from a compacted leader. <see cref="PartitionSteps"/> knows which node leads, and checks that
/// leaders leave no gaps.
/// </summary>
internal sealed class OffsetsHaveNoGap : ILogPromise
{
    public const string PromiseId = "L1";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is BatchAppended;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is BatchAppended batch
        && log.IsOpen
        && (batch.BaseOffset < log.End || (batch.BaseOffset > log.End && !MayHaveGaps(batch.Partition)))
            ? $"offsets are not consecutive: got {batch.BaseOffset}, expected {log.End}"
            : null;

    private static bool MayHaveGaps(TopicPartition partition) => partition.Topic != MetadataQuorum.Topic;
}
