using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>One whole request of a client. Each protocol derives its own type.</summary>
internal abstract class BridgedRequest
{
    /// <summary>Null for a request that is no call, such as a login or a ping. No fault aims at it.</summary>
    public DataAccess? Access { get; init; }

    /// <summary>False for a request that a client sends by itself, such as a ping or a rollback.</summary>
    public virtual bool IsWork => Access is not null;

    /// <summary>Not null if the request must fail the run. Completes "billing ...".</summary>
    public string? Refusal { get; init; }

    /// <summary>The call that the socket has begun for <see cref="Access"/>.</summary>
    public ServiceCall? Call { get; set; }
}

/// <summary>Cuts the bytes of one connection into requests. Runs on the client's fiber.</summary>
internal interface IRequestFramer
{
    /// <summary>Called after each write until it returns null. Takes the next whole request.</summary>
    BridgedRequest? Take(ByteQueue bytes);
}
