using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.StaticFiles;
using Testbed.Foundation;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// The server of <c>--http NAME[=SOURCE]</c>. It answers from files and from its store, or forwards to a URL.
/// </summary>
internal sealed class HttpStandIn : IDisposable
{
    private static readonly Regex Placeholder = Patterns.Of(@"\{[\w.-]+\}");
    private static readonly FileExtensionContentTypeProvider ContentTypes = new();

    private readonly StandInStore _store = new();
    private readonly string? _path;
    private readonly HttpForwarder? _forwarder;
    private readonly SmallWebServer _server;

    /// <param name="source">A URL, a file, a folder, or null for the default answers.</param>
    public HttpStandIn(string? source)
    {
        _forwarder = UrlOf(source) is { } url ? new(url) : null;
        _path = source is null || _forwarder is not null ? null : Path.GetFullPath(source);
        _server = new(new IPEndPoint(IPAddress.Loopback, 0), Answer);
        Address = new(PortReservation.Host, new Uri(_server.Url).Port);
    }

    public NetworkAddress Address { get; }

    public bool Forwards => _forwarder is not null;

    /// <summary>The first rule that fits a request sets the status of its response.</summary>
    public IReadOnlyList<StatusRule> Statuses { get; init; } = [];

    public Action<StatusRule>? OnStatusUsed { get; init; }

    /// <summary>Gets a request that has no answer, and the part of it that is unknown.</summary>
    public Action<SentHttp, string>? OnUnknown { get; init; }

    /// <summary>Returns null for a usable source. A URL may still contain placeholders.</summary>
    public static string? ProblemOf(string source)
    {
        if (Path.Exists(source) || UrlOf(Placeholder.Replace(source, "1")) is not null)
        {
            return null;
        }
        return source.Contains("://", StringComparison.Ordinal)
            ? $"\"{source}\" is no HTTP URL. Write it like http://localhost:8080/api."
            : $"there is no file or folder \"{source}\". Name one with the answers, "
                + "or a URL that begins with http:// or https://.";
    }

    public void Dispose()
    {
        _forwarder?.Dispose();
        _server.Dispose();
    }

    private static Uri? UrlOf(string? source) =>
        Uri.TryCreate(source, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

    private static string[] NamesOf(string path) =>
        [.. path.Split('/', '\\').Where(static name => name is not ("" or ".."))];

    private async Task Answer(HttpContext context)
    {
        var (request, stop) = (context.Request, context.RequestAborted);
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        using var received = new MemoryStream();
        await request.Body.CopyToAsync(received, stop);
        var body = received.ToArray();
        if (_forwarder is not null)
        {
            await _forwarder.Forward(context, body);
            return;
        }
        var sent = await SentOf(context, body);
        var file = FileOf(request) is { } path
            ? new StandInAnswer(200, await File.ReadAllBytesAsync(path, stop))
            {
                ContentType = ContentTypes.TryGetContentType(path, out var type) ? type : null,
            }
            : null;
        await Send(context, sent, AnswerOf(sent, request.Headers, file));
    }

    private static async Task<SentHttp> SentOf(HttpContext context, byte[] body)
    {
        var request = context.Request;
        var raw = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var target = raw is ['/', ..] ? raw : request.Path.ToUriComponent() + request.QueryString;
        var sent = new SentHttp(request.Method, target, body).With(HeaderOf);
        if (HeaderOf(SentHttp.S3Header).StartsWith("STREAMING-", StringComparison.Ordinal))
        {
            body = await HttpBodies.WithoutChunks(body);
        }

        // S3 stores a compressed object as it is.
        var isObject = S3Calls.Of(sent) is S3Call.Put or S3Call.UploadPart;
        body = isObject ? body : HttpBodies.Decompress(HeaderOf("Content-Encoding"), body);
        return (sent with { Body = body }).With(HeaderOf);

        string HeaderOf(string name) => $"{request.Headers[name]}";
    }

    /// <summary>A file goes before stored data. A status of --status never hides stored data.</summary>
    private StandInAnswer AnswerOf(SentHttp sent, IHeaderDictionary headers, StandInAnswer? file)
    {
        var rule = Statuses.FirstOrDefault(it => it.Fits(sent.Method, Uri.UnescapeDataString(sent.Path)));
        var isRead = sent.Method is "GET" or "HEAD";
        var isGiven = file is not null || rule is { Path: not null } or { Status: >= 300 };
        var stored = isRead || rule is not { Status: >= 300 } ? StoredAnswerOf(sent, headers, isGiven) : null;
        if (file is null && stored is not null && (isRead || !stored.IsSuccess))
        {
            return stored;
        }
        var answer = file ?? stored ?? new(200, DefaultAnswers.BodyOf(sent));
        if (rule is null)
        {
            return S3Calls.Of(sent) != S3Call.Read ? answer
                : file is null ? S3Answers.NoSuchKey
                : S3Conditions.Read(new(file.Body, file.ContentType), headers);
        }
        OnStatusUsed?.Invoke(rule);
        return file is null && sent.IsForS3 && rule.Status == StatusCodes.Status404NotFound
            ? S3Answers.NoSuchKey
            : answer with { Status = rule.Status };
    }

    /// <summary>An unknown request does no harm if the user has given its answer.</summary>
    private StandInAnswer? StoredAnswerOf(SentHttp sent, IHeaderDictionary headers, bool isGiven)
    {
        try
        {
            return _store.Answer(sent, headers);
        }
        catch (UnknownRequestException) when (isGiven)
        {
            return null;
        }
        catch (UnknownRequestException unknown)
        {
            OnUnknown?.Invoke(sent, unknown.Message);
            return new(501, Encoding.UTF8.GetBytes($"Testbed's stub does not know {unknown.Message}."));
        }
    }

    private static async Task Send(HttpContext context, SentHttp sent, StandInAnswer answer)
    {
        var response = context.Response;
        response.StatusCode = answer.Status;
        response.Headers["X-Elastic-Product"] = "Elasticsearch";
        if (sent.IsForS3)
        {
            var content = sent.Method == "PUT" ? sent.Body : answer.Body;
            response.Headers.ETag = $"\"{HttpBodies.Md5Of(content.Span)}\"";
        }
        foreach (var (name, value) in answer.Headers)
        {
            response.Headers[name] = value;
        }
        if (answer.Status is not (204 or 205 or 304))
        {
            var isJson = answer.Body is [(byte)'{' or (byte)'[', ..];
            response.ContentType = answer.ContentType ?? $"application/{(isJson ? "json" : "octet-stream")}";
            response.ContentLength = answer.Body.Length;
            await response.Body.WriteAsync(answer.Body, context.RequestAborted);
        }
    }

    private string? FileOf(HttpRequest request)
    {
        if (_path is null || !Directory.Exists(_path))
        {
            return _path;
        }
        var names = NamesOf(request.Path.Value ?? "");
        var byQuery = request.Query.Select(it => Path.Join([_path, .. names, .. NamesOf($"{it.Value}")]));
        var byPath = Enumerable.Range(0, names.Length + 1)
            .Select(up => Path.Join([_path, .. names[..^up], "default"]))
            .Prepend(Path.Join(_path, names is [] ? "index" : Path.Join(names)));
        return byQuery.Concat(byPath)
            .SelectMany(static file => new[] { file, file + ".json" })
            .FirstOrDefault(File.Exists);
    }
}
