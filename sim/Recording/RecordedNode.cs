using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>A broker, controller or client of a recorded run.</summary>
/// <param name="Id">The node id.</param>
/// <param name="Host">The host name.</param>
/// <param name="Role">The roles, such as "broker and controller"; empty for clients.</param>
public readonly record struct RecordedNode(NodeId Id, string Host, string Role)
{
    public bool IsBroker => Role.Length > 0;
}
