using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>Finds the end offset of a segment by reading all its batches.</summary>
internal sealed class EndFinder(Offset baseOffset) : IBatchTaker
{
    /// <summary>The exclusive end offset, or the base offset if no batch was read.</summary>
    public Offset End { get; private set; } = baseOffset;

    public bool IsDone => false;

    public int WorkBytes { get; private set; }

    public CleanFailure? Take(RecordBatch batch, bool isLast)
    {
        WorkBytes = batch.SizeInBytes;
        End = new Offset(batch.LastOffset) + 1;
        return null;
    }
}
