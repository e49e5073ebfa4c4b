using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Headers;

namespace Testbed.Testing.Processes.Relays;

/// <summary>The content of a PUT, with the headers that a GET returns.</summary>
internal sealed record StoredObject(byte[] Content, string? ContentType)
{
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    public DateTimeOffset Modified { get; init; } = DateTimeOffset.UtcNow;

    public string ETag { get; init; } = $"\"{HttpBodies.Md5Of(Content)}\"";

    public static StoredObject Of(byte[] content, IHeaderDictionary headers) =>
        new(content, headers.ContentType)
        {
            Metadata = headers.Where(static it => IsKept(it.Key))
                .ToDictionary(static it => it.Key, static it => $"{it.Value}"),
        };

    /// <summary>Some clients send the tag without its quotation marks.</summary>
    public bool HasETag(string tag) => tag.Trim('"') == ETag.Trim('"');

    /// <summary>Returns the response to a GET, which may ask for one range of bytes.</summary>
    public StandInAnswer Read(IHeaderDictionary request)
    {
        var headers =
            new Dictionary<string, string>(Metadata) { ["ETag"] = ETag, ["Last-Modified"] = $"{Modified:R}" };
        var whole = new StandInAnswer(200, Content) { ContentType = ContentType, Headers = headers };
        if (new RequestHeaders(request).Range?.Ranges.ToList() is not [var range])
        {
            return whole;
        }
        var first = range.From ?? Math.Max(Content.Length - (range.To ?? 0), 0);
        var last = Math.Min((range.From is null ? null : range.To) ?? long.MaxValue, Content.Length - 1);
        if (first > last)
        {
            return new(StatusCodes.Status416RangeNotSatisfiable, []);
        }
        headers["Content-Range"] = $"bytes {first}-{last}/{Content.Length}";
        return whole with { Status = 206, Body = Content[(int)first..(int)(last + 1)] };
    }

    private static bool IsKept(string header) =>
        header.StartsWith("x-amz-meta-", StringComparison.OrdinalIgnoreCase);
}
