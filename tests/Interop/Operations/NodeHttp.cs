using System;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Requests to the HTTP address of a node.</summary>
internal sealed class NodeHttp(string url, HttpMessageHandler? handler = null) : IDisposable
{
    private readonly HttpClient _http = new(handler ?? new SocketsHttpHandler { UseProxy = false });

    public static string Basic(string user, string password) =>
        $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}";

    /// <summary>Sends a POST if there is a body, and otherwise a GET. A header is "Name: value".</summary>
    public async Task<(int Status, string Text)> Send(string path, string? body, params string[] headers)
    {
        var method = body is null ? HttpMethod.Get : HttpMethod.Post;
        using var request = new HttpRequestMessage(method, url + path)
        {
            Content = body is null ? null : new StringContent(body, null, "application/json"),
        };
        foreach (var header in headers.Select(static it => it.Split(": ", 2)))
        {
            request.Headers.Add(header[0], header[1]);
        }
        using var response = await _http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async Task<string> Get(string path, params string[] headers) =>
        Succeeded(await Send(path, null, headers));

    public async Task<string> Post(string path, string body = "", params string[] headers) =>
        Succeeded(await Send(path, body, ["X-Testbed-Console: 1", .. headers]));

    public void Dispose() => _http.Dispose();

    private static string Succeeded((int Status, string Text) response)
    {
        Assert.True(response.Status == 200, $"{response}");
        return response.Text;
    }
}
