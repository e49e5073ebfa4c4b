using System.Collections.Generic;

namespace Testbed.Node.Quorum;

/// <summary>Append batches whose offsets continue from the log end.</summary>
public sealed record AppendBatches(IReadOnlyList<LogBatch> Batches) : RaftEffect;
