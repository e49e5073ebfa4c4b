namespace Testbed.Sim;

/// <summary>The kind of a simulated TCP segment.</summary>
internal enum SegmentKind
{
    /// <summary>The final ACK of the handshake, which establishes the connection on the server.</summary>
    Open,

    Data,

    /// <summary>FIN: the sender has sent all its bytes and closed.</summary>
    End,

    /// <summary>RST. It is never retransmitted, so losing it leaves the other side half-open.</summary>
    Reset,
}
