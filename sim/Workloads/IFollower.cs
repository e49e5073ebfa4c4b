namespace Testbed.Sim.Workloads;

/// <summary>A client that keeps consuming a topic until the run ends.</summary>
internal interface IFollower
{
    /// <summary>Whether the client has read every partition up to its high watermark.</summary>
    bool HasCaughtUp { get; }
}
