using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A leader epoch and its start offset. In the result of <see cref="LeaderEpochs.EndOffsetForEpoch"/> the
/// offset is the epoch's end offset instead.
/// </summary>
public readonly record struct EpochStart(LeaderEpoch Epoch, Offset Start);
