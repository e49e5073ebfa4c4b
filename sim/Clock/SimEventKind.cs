namespace Testbed.Sim;

/// <summary>The source of an event. Do not change the numbers, because they enter the trace hash.</summary>
public enum SimEventKind
{
    /// <summary>An action of the simulator itself, such as the start or end of a fault.</summary>
    World = 0,

    /// <summary>A node starts.</summary>
    Boot = 1,

    /// <summary>Work a shard has posted to itself.</summary>
    Post = 2,

    Timer = 3,
    Network = 4,
    Disk = 5,
}
