using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Http.Json;
using System.Threading;
using System.Threading.Tasks;
using Confluent.SchemaRegistry;
using Microsoft.Extensions.DependencyInjection;

namespace WebProbe;

/// <summary>Calls <see cref="ProbeSite"/> with each kind of client, and notes what it sees.</summary>
public sealed class ClientTour(Uri site)
{
    private readonly List<string> _lines = [];

    public static async Task<List<string>> Run(Uri site)
    {
        var tour = new ClientTour(site);
        await tour.Responses();
        await tour.Clients();
        await tour.Libraries();
        await tour.Settings();
        await tour.Timeouts();
        return tour._lines;
    }

    private async Task Responses()
    {
        using var client = new HttpClient { BaseAddress = site };
        string[] paths =
        [
            "health", "square/7", "missing", "throw", "too-large", "loop?count=0", "login", "cookie?hours=1",
            "echo", "cookie?hours=-1",
        ];
        foreach (var path in paths)
        {
            await Note(path, client.GetAsync(path));
        }
        foreach (var status in new[] { 301, 302, 303, 307, 308 })
        {
            await Note($"POST {status}", client.PostAsJsonAsync($"redirect?status={status}", 7));
            await Note($"PUT {status}", client.PutAsync($"redirect?status={status}", new StringContent("a")));
        }
        await Note("HEAD", client.SendAsync(new(HttpMethod.Head, "echo")));
        await Note("abort", client.PostAsync("abort", new StringContent("a")));
        await Note("scheme", client.GetAsync($"ftp://{site.Authority}"));
        await Note("sync", Task.Run(() => client.Send(new(HttpMethod.Get, "echo"))));
        await Note("JSON", client.GetFromJsonAsync<int>("square/3"));
        await Note("late timeout", Task.Run(() => client.Timeout = TimeSpan.FromSeconds(1)));
        using var stream = new StreamReader(await client.GetStreamAsync("endless"));
        await Note("stream", stream.ReadLineAsync());
    }

    private async Task Clients()
    {
        HttpMessageInvoker[] clients =
        [
            new OwnClient(),
            new HttpClient(new OwnHandler()),
            new HttpClient(new LazyHandler()),
            new HttpClient(new LazyHandler { InnerHandler = new SocketsHttpHandler() }),
            new HttpMessageInvoker(new SocketsHttpHandler { ActivityHeadersPropagator = null }),
            Activator.CreateInstance<HttpClient>(),
        ];
        foreach (var client in clients)
        {
            var (name, uri) = (client.GetType().Name, new Uri(site, "echo"));
            await Note(name, client.SendAsync(new(HttpMethod.Get, uri), CancellationToken.None));
            await Note(name, Task.Run(() => client.Send(new(HttpMethod.Get, uri), CancellationToken.None)));
            client.Dispose();
        }
    }

    private async Task Libraries()
    {
        var services = new ServiceCollection();
        services.AddHttpClient("resilient").AddStandardResilienceHandler(options =>
        {
            options.Retry.Delay = TimeSpan.FromMilliseconds(10);
            options.AttemptTimeout.Timeout = TimeSpan.FromMinutes(1);
            options.TotalRequestTimeout.Timeout = TimeSpan.FromMinutes(5);
            options.CircuitBreaker.SamplingDuration = TimeSpan.FromMinutes(5);
        });
        await using var provider = services.BuildServiceProvider();
        foreach (var name in new[] { "resilient", "plain" })
        {
            using var client = provider.GetRequiredService<IHttpClientFactory>().CreateClient(name);
            await Note(name, client.GetAsync(new Uri(site, "every-third")));
        }
        using var registry = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = $"{site}" });
        _lines.AddRange(await registry.GetAllSubjectsAsync());
    }

    private async Task Settings()
    {
        (string Path, HttpMessageHandler Handler)[] cases =
        [
            ("redirect?status=302", new HttpClientHandler { AllowAutoRedirect = false }),
            ("loop?count=0", new SocketsHttpHandler { MaxAutomaticRedirections = 2 }),
            ("cookie?hours=1", new SocketsHttpHandler { UseCookies = false }),
            ("echo", new HttpClientHandler { AutomaticDecompression = DecompressionMethods.GZip }),
            ("echo", new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.All }),
            ("login", new HttpClientHandler { Credentials = new NetworkCredential("ada", "example") }),
        ];
        foreach (var (path, handler) in cases)
        {
            using var client = new HttpClient(handler) { BaseAddress = site };
            await Note(path, client.GetAsync(path));
        }
    }

    private async Task Timeouts()
    {
        using var client = new HttpClient { BaseAddress = site, Timeout = TimeSpan.FromMilliseconds(200) };
        foreach (var path in new[] { "wait?ms=-1", "endless" })
        {
            await Note($"{path} for {client.Timeout}", client.GetAsync(path));
            await Note($"{path} as string", client.GetStringAsync(path));
        }
        await Note("wait for JSON", client.GetFromJsonAsync<int>("wait?ms=-1"));
        using var patient = new HttpClient { BaseAddress = site };
        using var cancellation = new CancellationTokenSource(50);
        await Note("cancelled", patient.GetAsync("wait?ms=-1", cancellation.Token));
    }

    private async Task Note<T>(string name, Task<T> call)
    {
        try
        {
            _lines.Add(await call is HttpResponseMessage response
                ? $"{name}: {response.StatusCode} from {response.RequestMessage!.RequestUri!.PathAndQuery} "
                    + $"{response.Content.Headers.ContentType} [{await response.Content.ReadAsStringAsync()}]"
                : $"{name}: {await call}");
        }
        catch (Exception error)
        {
            var timeout = error.InnerException is TimeoutException ? error.Message : "";
            _lines.Add($"{name}: {error.GetType().Name} [{timeout}]");
        }
    }

    private sealed class OwnClient : HttpClient
    {
        public override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.From = "client@example.test";
            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class OwnHandler : HttpClientHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.From = "handler@example.test";
            return await base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class LazyHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            InnerHandler ??= new HttpClientHandler();
            request.Headers.From = $"{InnerHandler.GetType().Name}@example.test";
            return base.SendAsync(request, cancellationToken);
        }
    }
}
