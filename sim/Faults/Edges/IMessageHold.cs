namespace Testbed.Sim.Faults;

/// <summary>A fault that waits for a particular network message and then delays it.</summary>
internal interface IMessageHold
{
    /// <summary>The number of matching messages that pass first.</summary>
    int Skip { get; }

    /// <summary>Whether the message is of the kind that the fault waits for.</summary>
    bool IsWanted(in NetworkMessage message);

    /// <summary>Called once, when the message has left its sender and before any of it arrives.</summary>
    void Hold(FaultScene scene, in NetworkMessage message);
}
