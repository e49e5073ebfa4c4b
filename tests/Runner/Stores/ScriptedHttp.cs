using System;
using System.Collections.Concurrent;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Tasks;

namespace Testbed.Tests.Runner;

/// <summary>A server on loopback that gives each request the same response, also a broken one.</summary>
internal sealed class ScriptedHttp : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string _response;
    private readonly bool _stalls;

    /// <param name="response">The bytes to send after a request's headers.</param>
    /// <param name="stalls">True to keep the connection open afterwards.</param>
    public ScriptedHttp(string response, bool stalls = false)
    {
        (_response, _stalls) = (response, stalls);
        _listener.Start();
        _ = Accept();
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>The first line and the headers of each request.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <param name="head">The status, and any headers in further lines.</param>
    /// <param name="body">The body.</param>
    /// <param name="length">The announced length, if it is not that of the body.</param>
    public static string Response(string head, string body, int? length = null) =>
        $"HTTP/1.1 {head}\nConnection: close\nContent-Length: {length ?? body.Length}\n\n"
            .ReplaceLineEndings("\r\n") + body;

    public void Dispose() => _listener.Dispose();

    private async Task Accept()
    {
        while (true)
        {
            _ = Serve(await _listener.AcceptSocketAsync());
        }
    }

    private async Task Serve(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream, Encoding.Latin1);
        var head = new StringBuilder();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.AppendLine(line);
        }
        Requests.Enqueue(head.ToString());
        await stream.WriteAsync(Encoding.UTF8.GetBytes(_response));
        if (!_stalls)
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        await stream.CopyToAsync(Stream.Null);
    }
}
