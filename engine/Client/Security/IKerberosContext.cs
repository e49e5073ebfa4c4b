using System;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>The session key that both sides of one Kerberos login share. No method blocks.</summary>
internal interface IKerberosContext : IDisposable
{
    /// <summary>Called by a login to sign its last message. Returns null if that fails.</summary>
    byte[]? Wrap(ReadOnlySpan<byte> message);

    /// <summary>Called with the peer's last message. Returns null if its signature is wrong.</summary>
    byte[]? Unwrap(ReadOnlySpan<byte> message);
}

/// <summary>
/// Gets the ticket for a node's host, which may need the KDC. It completes within
/// <see cref="Limits.KerberosWaitMs"/>.
/// </summary>
internal delegate EngineOp<KerberosResult> TicketSource(IShard shard, string host);

/// <summary>The result of getting or checking a ticket.</summary>
/// <param name="Context">Null after a failure. The receiver disposes it.</param>
/// <param name="Token">The message for the peer; empty if a client has asked for none.</param>
internal sealed record KerberosResult(IKerberosContext? Context, byte[] Token)
{
    /// <summary>The local name of the client whose ticket was accepted.</summary>
    public string? User { get; init; }

    /// <summary>How long that ticket is still valid; null if it has no end.</summary>
    public long? LeftMs { get; init; }

    /// <summary>Called if the node refuses the ticket, so that the next login gets another.</summary>
    public Action? OnRefused { get; init; }

    public string? Problem { get; private init; }

    /// <summary>True if a later attempt may succeed, as after an outage of the KDC.</summary>
    public bool IsTemporary { get; private init; }

    public static KerberosResult Failure(string problem, bool isTemporary = false) =>
        new(null, []) { Problem = problem, IsTemporary = isTemporary };
}

/// <summary>
/// The last messages of GSSAPI offer and choose a security layer (RFC 4752, 3.3). Kafka uses none.
/// <code>
///   bit mask of layers (1 byte) | largest buffer (3 bytes) | the client's authorization id
/// </code>
/// </summary>
internal static class KerberosLayers
{
    public static ReadOnlySpan<byte> None => [1, 0, 0, 0];

    public static bool AllowsNone(byte[]? message) => message is [var mask, _, _, _, ..] && (mask & 1) != 0;
}
