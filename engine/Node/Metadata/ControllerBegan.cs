using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>This node became the active controller.</summary>
/// <param name="Epoch">The quorum epoch that the node leads.</param>
/// <param name="Applied">The node has applied all metadata records below this offset.</param>
/// <param name="LogEnd">The offset of the first record that the controller will write.</param>
public readonly record struct ControllerBegan(LeaderEpoch Epoch, Offset Applied, Offset LogEnd) : ITraceEvent
{
    public string Name => "controller-began";

    public void Describe(ITraceFields fields)
    {
        fields.Add("epoch", Epoch.Value);
        fields.Add("applied", Applied.Value);
        fields.Add("end", LogEnd.Value);
    }
}
