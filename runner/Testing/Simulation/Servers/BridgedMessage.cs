using System.Collections.Generic;
using System.Net.Sockets;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>A message between a program's socket and a bridge.</summary>
/// <remarks>
/// <code>
/// client   BridgedHello, then any number of BridgedRequests
/// server   BridgedAccept, then any number of BridgedResponse; at any time BridgedEnd
/// </code>
/// </remarks>
internal abstract record BridgedMessage : CarriedMessage;

/// <summary>The first message of a connection.</summary>
/// <param name="Client">The process that connects.</param>
/// <param name="Dialed">The address as the client's connection string has it.</param>
internal sealed record BridgedHello(ProcessHost Client, ListenAddress Dialed) : BridgedMessage
{
    /// <summary>Set by the server when it accepts the connection.</summary>
    public BridgedSession? Session { get; set; }
}

/// <summary>The whole requests of one write.</summary>
internal sealed record BridgedRequests(List<BridgedRequest> Requests) : BridgedMessage;

/// <summary>The server has accepted the connection.</summary>
internal sealed record BridgedAccept : BridgedMessage;

/// <summary>Bytes for the client.</summary>
/// <param name="Bytes">The bytes.</param>
/// <param name="Call">The call that ends with them, if any.</param>
/// <param name="Result">See <see cref="ServiceCall.End"/>.</param>
internal sealed record BridgedResponse(byte[] Bytes, ServiceCall? Call, string Result) : BridgedMessage;

/// <summary>The server's last message. The error is Success if it has closed in order.</summary>
internal sealed record BridgedEnd(SocketError Error) : BridgedMessage;
