using System;
using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>
/// The APIs of this listener and who answers them. A key that is not here is not advertised, and using it
/// closes the connection.
/// </summary>
public sealed class ServedApis
{
    private const int FixedBytes = 8;

    private readonly IRequestHandler?[] _handlers = new IRequestHandler?[128];
    private readonly List<ApiEntry> _entries = [];

    /// <summary>What is served, by ascending key.</summary>
    public IReadOnlyList<ApiEntry> Entries => _entries;

    public void Add(IRequestHandler handler)
    {
        _handlers[(int)handler.Api] = handler;
        _entries.Add(ApiCatalogue.Of(handler.Api));
        _entries.Sort(static (left, right) => left.Key.CompareTo(right.Key));
    }

    internal IRequestHandler HandlerOf(ApiKey key) => _handlers[(int)key]!;

    /// <summary>
    /// Reads a header. Throws <see cref="MalformedMessageException"/> for a key that is not served, a version
    /// it does not have or does not advertise, or bytes that are no header: Kafka closes the connection on
    /// all of them. An ApiVersions request of an unknown version is let through without its header's tags,
    /// which we could not find: its body is not read.
    /// </summary>
    internal RequestHead ReadHead(ReadOnlyMemory<byte> frame)
    {
        var reader = new WireReader(frame);
        var key = reader.ReadInt16();
        var version = reader.ReadInt16();
        var correlationId = reader.ReadInt32();
        if (!TryFind(key, out var api))
        {
            throw reader.Malformed(MalformedReason.UnknownApi);
        }
        if (!api.Has(version) || version > api.HighestStableVersion)
        {
            return api.Key == ApiKey.ApiVersions
                ? new RequestHead(api, version, correlationId, null, FixedBytes)
                : throw reader.Malformed(MalformedReason.UnknownApi);
        }
        var clientId = reader.ReadNullableString(compact: false);
        if (api.RequestHeaderVersion(version) >= 2)
        {
            reader.ReadUnknownTags();
        }
        return new RequestHead(api, version, correlationId, clientId, reader.Position);
    }

    private bool TryFind(short key, out ApiEntry api)
    {
        api = default;
        return key >= 0
            && key < _handlers.Length
            && _handlers[key] is not null
            && ApiCatalogue.TryFind(key, out api);
    }
}

/// <summary>
/// The header of a request.
///
///     api key int16 | version int16 | correlation id int32 | client id int16 + bytes | tags (flexible
/// versions)
/// </summary>
/// <param name="Api">What the key stands for.</param>
/// <param name="Version">Version of the body; it may be one we do not have, but only of ApiVersions.</param>
/// <param name="CorrelationId">Comes back in the answer.</param>
/// <param name="ClientId">What the client calls itself; null when it does not.</param>
/// <param name="SizeBytes">Bytes of the header.</param>
public readonly record struct RequestHead(
    ApiEntry Api, short Version, int CorrelationId, string? ClientId, int SizeBytes);

/// <summary>Answers the requests of one API.</summary>
public interface IRequestHandler
{
    ApiKey Api { get; }

    /// <summary>
    /// Reads the body and answers the exchange, at once or later. A body that is no message throws
    /// <see cref="MalformedMessageException"/> before anything has changed.
    /// </summary>
    void Handle(Exchange exchange);
}

/// <summary>A handler of one kind of request. Bytes behind the body are ignored, as Kafka does.</summary>
public abstract class RequestHandler<TRequest> : IRequestHandler
    where TRequest : class, IRequest<TRequest>
{
    public ApiKey Api => TRequest.Api;

    public void Handle(Exchange exchange)
    {
        var reader = new WireReader(exchange.Body);
        Handle(exchange, TRequest.Read(ref reader, exchange.Version));
    }

    protected abstract void Handle(Exchange exchange, TRequest request);
}
