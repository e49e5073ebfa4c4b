using System;

namespace Testbed.Sim.Oracles;

/// <summary>The circumstances that can explain an error response.</summary>
[Flags]
internal enum ErrorCause
{
    None = 0,

    /// <summary>The error belongs to the protocol or to the workload, and other oracles judge it.</summary>
    Protocol = 1,

    /// <summary>A fault has lately hit the cluster or the sender.</summary>
    Fault = 2,

    /// <summary>A fault has ever hit the sender, the responding node or a link between nodes.</summary>
    EarlierFault = 4,

    /// <summary>A disk of the responding node has just failed, or has left logs offline.</summary>
    DiskFault = 8,

    /// <summary>
    /// A partition was lately created or changed, or the sender has not noticed an earlier move yet.
    /// </summary>
    Change = 16,

    /// <summary>Retention or a client has deleted records on the responding node.</summary>
    Deletion = 32,

    /// <summary>A Produce request of the sender has failed before.</summary>
    FailedProduce = 64,

    /// <summary>A quota or a small limit is set.</summary>
    Limit = 128,

    /// <summary>A backlog has lately delayed the responding node.</summary>
    Backlog = 256,

    /// <summary>A disk of the responding node has lately been short of space.</summary>
    FullDisk = 512,

    /// <summary>The ISR of a log that the request needs is below min.insync.replicas.</summary>
    SmallIsr = 1024,

    /// <summary>A write of share state has waited for a timeout that is unusually short.</summary>
    ShortTimeout = 2048,

    /// <summary>The request needs the object store, which a fault has lately hit.</summary>
    StoreFault = 4096,

    /// <summary>A consumer reads from a follower whose old records are in the object store.</summary>
    Offloaded = 8192,

    /// <summary>The node reads remote records whose deletion it has not seen yet.</summary>
    Discarded = 16384,

    /// <summary>A coordinator is still reading its log, in pieces that a knob may make tiny.</summary>
    Loading = 32768,
}
