using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>
/// Reports progress while a node opens its partitions: how many are open, their total, and the log bytes that
/// recovery has scanned.
/// </summary>
public readonly record struct PartitionsOpening(int OpenCount, int PartitionCount, long ExaminedBytes)
    : ITraceEvent
{
    public string Name => "partitions-opening";

    public void Describe(ITraceFields fields)
    {
        fields.Add("open", OpenCount);
        fields.Add("partitions", PartitionCount);
        fields.Add("examined", ExaminedBytes);
    }
}
