using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Http;

/// <summary>A copy of a message's headers, so that client and server share no object.</summary>
internal sealed class HeaderLines(params HttpHeaders?[] sources)
{
    private readonly List<(string Name, string[] Values)> _lines =
    [
        .. sources.OfType<HttpHeaders>()
            .SelectMany(static headers => headers.NonValidated)
            .Select(static one =>
                (one.Key, one.Key == "Set-Cookie" ? one.Value.ToArray() : [$"{one.Value}"])),
    ];

    public IEnumerable<(string Name, string[] Values)> ByName => _lines.GroupBy(
        static line => line.Name,
        static (name, lines) => (name, lines.SelectMany(static line => line.Values).ToArray()));

    public void Add(string name, string value) => _lines.Add((name, [value]));

    public void CopyTo(HttpHeaders headers, HttpContent? content)
    {
        foreach (var (name, values) in _lines)
        {
            if (!headers.TryAddWithoutValidation(name, values))
            {
                content?.Headers.TryAddWithoutValidation(name, values);
            }
        }
    }
}

/// <summary>A request on its way to a server.</summary>
internal sealed record WireRequest(
    HttpMethod Method, Uri Uri, Version Version, HeaderLines Headers, byte[]? Body, int ClientNode)
    : CarriedMessage
{
    /// <summary>The time for which a fault holds the request back.</summary>
    public long DelayMs { get; init; }

    public string Excerpt => Body is [_, ..] ? $"{Uri.Query} {CallWords.Data(null, Body)}" : Uri.Query;

    public HttpRequestMessage ToMessage()
    {
        var content = Body is null ? null : new ByteArrayContent(Body);
        var message = new HttpRequestMessage(Method, Uri) { Version = Version, Content = content };
        content?.Headers.ContentLength = null;    // the server knows it only if the client did
        Headers.CopyTo(message.Headers, content);
        return message;
    }
}

/// <summary>The start of a response on its way to a client.</summary>
internal sealed record WireResponse(
    HttpStatusCode Status, string? Reason, Version Version, HeaderLines Headers, WireChunk Chunk)
    : CarriedMessage;

/// <summary>A part of a response's body. Only the last part has trailers, which may be empty.</summary>
internal sealed record WireChunk(byte[] Bytes, HeaderLines? Trailers) : CarriedMessage;
