using System;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Does what .NET's handler does around its connections: redirects, login, decompression.</summary>
internal static class HttpConversation
{
    private static readonly (DecompressionMethods Method, string Name, Func<Stream, Stream> Open)[] Codings =
    [
        (DecompressionMethods.GZip, "gzip", body => new GZipStream(body, CompressionMode.Decompress)),
        (DecompressionMethods.Deflate, "deflate", body => new ZLibStream(body, CompressionMode.Decompress)),
        (DecompressionMethods.Brotli, "br", body => new BrotliStream(body, CompressionMode.Decompress)),
        (DecompressionMethods.Zstandard, "zstd", it => new ZstandardStream(it, CompressionMode.Decompress)),
    ];

    public static async Task<HttpResponseMessage> Send(
        HttpMessageHandler real, HttpRequestMessage request, CancellationToken cancellation)
    {
        var (host, settings) = (HttpExchange.Caller, HandlerSettings.Of(real));
        Check(request.RequestUri);
        var codings = Array.FindAll(Codings, coding => settings.Decompression.HasFlag(coding.Method));
        var accepted = request.Headers.AcceptEncoding;
        foreach (var coding in codings.Where(coding => accepted.All(one => one.Value != coding.Name)))
        {
            accepted.Add(new(coding.Name));
        }
        for (var redirects = 0; ;)
        {
            HttpResponseMessage response;
            try
            {
                response = TelemetrySink.Takes(host, request)
                    ? await TelemetrySink.Answer(host, request, cancellation)
                    : await new HttpExchange(host, request, settings).Send(cancellation);
            }
            catch (OperationCanceledException error) when (cancellation.IsCancellationRequested)
            {
                throw new TaskCanceledException("The operation was canceled.", error, cancellation);
            }
            var mayLogIn = redirects == 0 || settings.Credentials is CredentialCache;
            if ((mayLogIn && TryLogIn(request, response, settings.Credentials))
                || (redirects++ < settings.RedirectsMax && TryRedirect(request, response)))
            {
                response.Dispose();
                continue;
            }
            var used = response.Content.Headers.ContentEncoding.LastOrDefault();
            if (Array.Find(codings, coding => coding.Name == used).Open is { } open)
            {
                var headers = new HeaderLines(response.Content.Headers);
                var body = await response.Content.ReadAsStreamAsync(cancellation);
                response.Content = new StreamContent(open(body));
                headers.CopyTo(response.Content.Headers, null);
                response.Content.Headers.ContentLength = null;
                response.Content.Headers.ContentEncoding.Remove(used!);
            }
            return response;
        }
    }

    private static void Check(Uri? uri)
    {
        if (uri is not { IsAbsoluteUri: true })
        {
            throw new InvalidOperationException(
                "An invalid request URI was provided. Either the request URI must be an absolute URI or "
                    + "BaseAddress must be set.");
        }
        if (uri.Scheme is not ("http" or "https"))
        {
            throw new NotSupportedException($"The '{uri.Scheme}' scheme is not supported.");
        }
    }

    private static bool TryLogIn(HttpRequestMessage request, HttpResponseMessage response, ICredentials? all)
    {
        if (response.StatusCode != HttpStatusCode.Unauthorized
            || request.Headers.Authorization is not null
            || !response.Headers.WwwAuthenticate.Any(
                static one => one.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase))
            || all?.GetCredential(request.RequestUri!, "Basic") is not { UserName.Length: > 0 } user)
        {
            return false;
        }
        var name = user.Domain.Length > 0 ? $"{user.Domain}\\{user.UserName}" : user.UserName;
        request.Headers.Authorization =
            new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{user.Password}")));
        return true;
    }

    private static bool TryRedirect(HttpRequestMessage request, HttpResponseMessage response)
    {
        var status = (int)response.StatusCode;
        if (status is not ((>= 300 and <= 303) or 307 or 308) || response.Headers.Location is not { } to)
        {
            return false;
        }
        var next = new Uri(request.RequestUri!, to);
        if (next.Scheme != "https" && next.Scheme != request.RequestUri!.Scheme)
        {
            return false;
        }
        (request.RequestUri, request.Headers.Authorization) = (next, null);
        if ((status < 303 && request.Method == HttpMethod.Post)
            || (status == 303 && request.Method != HttpMethod.Head))
        {
            (request.Method, request.Content) = (HttpMethod.Get, null);
        }
        return true;
    }
}
