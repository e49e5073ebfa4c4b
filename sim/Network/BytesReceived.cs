using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Trace event: a node read bytes from a connection. The checksum covers these bytes.</summary>
internal readonly record struct BytesReceived(NodeId From, int Count, uint Crc) : ITraceEvent
{
    public string Name => ".bytes-received";

    public void Describe(ITraceFields fields)
    {
        fields.Add("from", From.Value);
        fields.Add("count", Count);
        fields.Add("crc", Crc);
    }
}
