using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing;

/// <summary>The brokers of a test cluster, which start, recover and end together.</summary>
internal sealed class BrokerSet(TestClusterOptions options) : IAsyncDisposable
{
    public const int ControllersMax = 3;
    private const int DeletePauseMsMax = 2_000;

    private readonly List<TestBroker> _all = [];
    private readonly CancellationTokenSource _closing = new();

    /// <summary>The folder that has one log directory for each broker.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("testbed-cluster-").FullName;

    /// <summary>The address of the ports for containers; null without a ContainerHost.</summary>
    public IPAddress? ForContainers { get; private set; }

    public BrokerIds Ids => new(options.FirstBrokerId, options.Brokers);

    public IReadOnlyList<TestBroker> All => _all;

    public bool IsClosed => _closing.IsCancellationRequested;

    public CancellationToken Closing => _closing.Token;

    /// <exception cref="TestClusterException">No broker serves.</exception>
    public List<TestBroker> Serving
    {
        get
        {
            ThrowIfClosed();
            return _all.FindAll(static broker => broker.IsServing) is [_, ..] serving
                ? serving
                : throw new TestClusterException("All brokers are down or paused.");
        }
    }

    public TestBroker Find(int id)
    {
        ThrowIfClosed();
        return _all.Find(broker => broker.Id == id) ?? throw new ArgumentOutOfRangeException(
            nameof(id), id, $"The brokers of this cluster have {Ids}.");
    }

    public Task Start(TestSettings settings, ProxyOptions proxies, ClusterWiring wiring)
    {
        ForContainers = options.ContainerHost is { } host ? ContainerAddress.Of(host) : null;
        for (var index = 0; index < options.Brokers; index++)
        {
            var id = options.FirstBrokerId + index;
            var ports = new BrokerPorts(options.Ports.ElementAtOrDefault(index), ForContainers);
            _all.Add(new TestBroker(id, Path.Combine(Folder, $"{id}"), ports, proxies, wiring));
        }
        var controllers = _all.Take(ControllersMax).ToList();
        _all.ForEach(broker => broker.Configure(settings.Of(broker, controllers)));
        return StartTogether(_all);
    }

    /// <summary>Resumes or restarts all brokers, and waits until all replicas are in sync.</summary>
    public async Task Heal()
    {
        ThrowIfClosed();
        _all.ForEach(static broker => broker.Resume());
        await Kill(_all.FindAll(static broker => broker.Failure is not null)).ConfigureAwait(false);
        await StartTogether(_all.FindAll(static broker => broker.IsDown)).ConfigureAwait(false);
        await MetadataWaits.ForReplicas(_all).ConfigureAwait(false);
        ThrowIfFailed();
    }

    /// <summary>Starts all brokers with empty directories.</summary>
    public async Task Reset()
    {
        ThrowIfClosed();
        await Kill(_all).ConfigureAwait(false);
        await Task.WhenAll(_all.Select(static broker => Delete(broker.Directory))).ConfigureAwait(false);
        await StartTogether(_all).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await Kill(_all).ConfigureAwait(false);
        _all.ForEach(static broker => broker.Dispose());
        await Delete(Folder).ConfigureAwait(false);
        ThrowIfFailed();
    }

    public void ThrowIfClosed() => ObjectDisposedException.ThrowIf(IsClosed, this);

    private static Task Kill(List<TestBroker> brokers) =>
        Task.WhenAll(brokers.Select(static broker => broker.Kill()));

    private static async Task StartTogether(List<TestBroker> brokers)
    {
        // The other brokers would wait in vain for a controller that has failed to start.
        using var failed = new CancellationTokenSource();
        await Task.WhenAll(brokers.Select(async broker =>
        {
            try
            {
                await broker.Start(failed.Token).ConfigureAwait(false);
            }
            catch (TestClusterException)
            {
                await failed.CancelAsync().ConfigureAwait(false);
                throw;
            }
        })).ConfigureAwait(false);
    }

    /// <summary>On Windows a virus scanner can hold a file for a moment, so the deletion retries.</summary>
    private static async Task Delete(string folder)
    {
        for (var pauseMs = 10; Directory.Exists(folder); pauseMs *= 2)
        {
            try
            {
                Directory.Delete(folder, recursive: true);
                return;
            }
            catch (Exception error) when (
                error is IOException or UnauthorizedAccessException && pauseMs <= DeletePauseMsMax)
            {
                await Task.Delay(pauseMs).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reports each failure once, so that it fails only the test in which it happened.</summary>
    private void ThrowIfFailed()
    {
        var failed = _all.FindAll(static broker => broker.Failure is not null);
        if (failed.Count > 0)
        {
            var lines = failed.ConvertAll(static it => $"Broker {it.Id} stopped by itself: {it.Failure}");
            failed.ForEach(static broker => broker.ForgetFailure());
            throw new TestClusterException(string.Join('\n', lines));
        }
    }
}
