using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Testbed.Testing;

/// <summary>An HTTP server with one handler, without the hosting of ASP.NET Core.</summary>
internal sealed class SmallWebServer : IHttpApplication<HttpContext>, IDisposable
{
    private readonly RequestDelegate _handle;
    private readonly KestrelServer _server;

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public SmallWebServer(IPEndPoint address, RequestDelegate handle)
    {
        _handle = handle;
        var (options, log) = (new KestrelServerOptions(), NullLoggerFactory.Instance);
        options.Listen(address, static listen => listen.Protocols = HttpProtocols.Http1);
        var sockets = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), log);
        _server = new KestrelServer(Options.Create(options), sockets, log);
        _server.StartAsync(this, CancellationToken.None).GetAwaiter().GetResult();    // only binds a socket
        Url = _server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Single();
    }

    public string Url { get; }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => _handle(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public void Dispose() => _server.Dispose();
}
