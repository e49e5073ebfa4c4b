using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The state that the real log reports after it is opened, for comparison with the model.</summary>
/// <param name="Start">The log start offset.</param>
/// <param name="End">The log end offset.</param>
/// <param name="IsEmpty">True if there are no batches, not even below the log start offset.</param>
/// <param name="Epochs">The start offset of each leader epoch.</param>
public sealed record ModelFinding(
    Offset Start, Offset End, bool IsEmpty, IReadOnlyList<(LeaderEpoch Epoch, Offset Start)> Epochs)
{
    /// <summary>The base offset of the first segment.</summary>
    public required Offset Base { get; init; }

    /// <summary>The producer states, in ascending order of producer id.</summary>
    public required IReadOnlyList<ModelKnown> Producers { get; init; }

    /// <summary>All segments except the active one, as read from their files.</summary>
    public required IReadOnlyList<ModelSegment> Sealed { get; init; }
}
