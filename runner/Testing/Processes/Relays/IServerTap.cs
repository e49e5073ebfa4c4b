using System.Threading.Tasks;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Sees the requests and responses of one connection through a relay. The relay waits for each method, so a
/// tap can hold a request while it kills the client.
/// </summary>
internal interface IServerTap
{
    /// <summary>The relay calls this before the server sees the request.</summary>
    Task<ProxyAction> OnRequest(ServerRequest request);

    /// <summary>
    /// The relay calls this once the server has acted or the relay has refused, also if the client has gone.
    /// </summary>
    /// <param name="request">The object that <see cref="OnRequest"/> has got.</param>
    /// <param name="reply">The response, which the client has not got yet.</param>
    /// <returns>Fail replaces the response by an error. The kinds that lose close the connection.</returns>
    Task<ProxyAction> OnResponse(ServerRequest request, ServerReply reply);
}

/// <summary>The bytes that a client sends before it waits for the server.</summary>
/// <param name="Protocol">The protocol that the relay has recognized.</param>
/// <param name="Shown">The request in the words of a story, without passwords.</param>
/// <param name="Shape">Equal for requests that differ only in their data; empty if it is unknown.</param>
internal sealed record ServerRequest(ServerProtocol Protocol, string Shown, string Shape)
{
    /// <summary>Whether the relay can make this request fail.</summary>
    public bool CanFail { get; init; }

    /// <summary>Whether the relay can put an error into a response that looks like a success.</summary>
    public bool CanFailInPart { get; init; }

    /// <summary>Whether the relay can give the client an error after the request has taken effect.</summary>
    public bool CanFailAfterEffect { get; init; }

    /// <summary>Whether the request is known to write or to commit.</summary>
    public bool Changes { get; init; }

    /// <summary>Whether the relay passes the bytes on without knowing their meaning.</summary>
    public bool IsOpaque =>
        Protocol is ServerProtocol.Unknown or ServerProtocol.Encrypted or ServerProtocol.Http2;

    /// <summary>Null for other protocols.</summary>
    public SentHttp? Http { get; init; }
}

internal enum ServerProtocol
{
    Unknown,
    Encrypted,
    Http,

    /// <summary>HTTP/2 without TLS, as gRPC uses it. The relay passes it on unread.</summary>
    Http2,
    Postgres,
    MySql,
    Mongo,
}

/// <summary>The action of a request.</summary>
/// <param name="Kind">Its way.</param>
/// <param name="How">Selects the error of <see cref="ProxyActionKind.Fail"/>.</param>
internal readonly record struct ProxyAction(ProxyActionKind Kind, CallFailure How = CallFailure.Error);

internal enum ProxyActionKind
{
    Pass,

    /// <summary>The request has no effect, and the client gets an error.</summary>
    Fail,
    LoseRequest,
    LoseResponse,
}
