using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>
/// Real brokers in this process, for any Kafka client. The brokers listen on free loopback ports and have the
/// ids 1, 2 and so on. Disposing the cluster stops them and deletes their data.
/// </summary>
/// <remarks>Calls that kill, restart or pause the same broker must not overlap.</remarks>
public sealed class TestCluster : IAsyncDisposable
{
    internal const int BrokersMax = 20;
    internal const int ControllersMax = 3;
    private const int DeletePauseMsMax = 2_000;

    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FailoverPoll = TimeSpan.FromMilliseconds(50);

    private readonly ClusterWiring _wiring;
    private readonly List<TestBroker> _brokers = [];
    private readonly Lazy<RegistryProxy> _registry;
    private bool _isDisposed;

    private TestCluster(string directory, ClusterWiring wiring)
    {
        (DataDirectory, _wiring) = (directory, wiring);
        Rules = new RequestRules { Tap = wiring.Tap };
        _registry = new(() => new(
            () => _brokers.Find(static broker => broker.IsServing)?.ServingNode, wiring.RegistryPort));
    }

    /// <summary>The value for a client's bootstrap.servers. It stays the same after restarts.</summary>
    public string BootstrapServers =>
        string.Join(',', _brokers.Select(static broker => $"{PortReservation.Host}:{broker.ClientPort}"));

    /// <summary>The value for schema.registry.url. It leads to a broker that is up and not paused.</summary>
    public string SchemaRegistryUrl =>
        _isDisposed ? throw new ObjectDisposedException(nameof(TestCluster)) : _registry.Value.Url;

    /// <summary>The folder that has one log directory for each broker, named after its id.</summary>
    public string DataDirectory { get; }

    internal int FirstPort => _brokers[0].ClientPort;

    internal IReadOnlyList<TestBroker> Brokers => _brokers;

    internal RequestRules Rules { get; }

    /// <summary>Starts a cluster, and completes when all brokers serve requests.</summary>
    /// <param name="brokers">The number of brokers, 1 to 20. The first three are also controllers.</param>
    /// <param name="settings">Entries of server.properties, which replace the defaults for tests.</param>
    /// <exception cref="TestClusterException">A setting is invalid, or a broker could not start.</exception>
    public static Task<TestCluster> Start(
        int brokers = 1, IReadOnlyDictionary<string, string>? settings = null) =>
        Start(brokers, settings, new());

    internal static async Task<TestCluster> Start(
        int brokers, IReadOnlyDictionary<string, string>? settings, ClusterWiring wiring)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(brokers, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(brokers, BrokersMax);
        var cluster = new TestCluster(Directory.CreateTempSubdirectory("testbed-cluster-").FullName, wiring);
        try
        {
            await cluster.StartBrokers(brokers, settings).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a topic, and completes when all serving brokers know its leaders.</summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="configs">Topic settings such as cleanup.policy.</param>
    /// <exception cref="TestClusterException">The brokers refused the topic or did not respond.</exception>
    public async Task CreateTopic(
        string name, int partitions = 1, IReadOnlyDictionary<string, string>? configs = null)
    {
        await Admin().CreateTopic(name, partitions, configs).ConfigureAwait(false);
        await MetadataWaits.ForTopic(_brokers, name).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the id of the broker that leads a partition. If that broker is down or paused, waits for its
    /// successor.
    /// </summary>
    /// <exception cref="TestClusterException">The partition does not exist or has no leader.</exception>
    public async Task<int> LeaderOf(string topic, int partition = 0)
    {
        var waited = Stopwatch.StartNew();
        while (await Admin().LeaderOf(topic, partition).ConfigureAwait(false) is var leader
            && waited.Elapsed < FailoverMax)
        {
            if (Find(leader).IsServing)
            {
                return leader;
            }
            await Task.Delay(FailoverPoll).ConfigureAwait(false);
        }
        throw new TestClusterException(
            $"The leader of {topic}-{partition} is down or paused. Only a majority of the controllers can "
                + "elect another, and the first three brokers are the controllers.");
    }

    /// <summary>Stops a broker as kill -9 would. Does nothing if the broker is down.</summary>
    public void Kill(int broker) => Find(broker).Kill().GetAwaiter().GetResult();

    /// <summary>Shuts a broker down cleanly. Its partitions get other leaders first.</summary>
    public Task Stop(int broker) => Find(broker).Stop();

    /// <summary>
    /// Starts a broker again with its data and ports, and completes when it serves requests. Shuts it down
    /// first if it runs. A broker cannot serve while most controllers are down, so restart those together.
    /// </summary>
    /// <exception cref="TestClusterException">The broker could not start.</exception>
    public async Task Restart(int broker)
    {
        await Stop(broker).ConfigureAwait(false);
        await Find(broker).Start(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Freezes a broker as SIGSTOP would. Its connections stay open and get no responses.</summary>
    public void Pause(int broker) => Find(broker).Pause().GetAwaiter().GetResult();

    /// <summary>Ends a <see cref="Pause"/>.</summary>
    public void Resume(int broker) => Find(broker).Resume();

    /// <summary>
    /// Ends all rules, and resumes or restarts all brokers. Completes when all replicas are in sync again.
    /// Tests that share a cluster call this at their end.
    /// </summary>
    /// <exception cref="TestClusterException">
    /// A broker cannot recover, or had stopped by itself. In the second case, the cluster is healed.
    /// </exception>
    public async Task Heal()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        Rules.Clear();
        _brokers.ForEach(static broker => broker.Resume());
        var failed = _brokers.FindAll(static broker => broker.Failure is not null);
        await Task.WhenAll(failed.Select(static broker => broker.Kill())).ConfigureAwait(false);
        await StartTogether(_brokers.FindAll(static broker => broker.IsDown)).ConfigureAwait(false);
        await MetadataWaits.ForReplicas(_brokers).ConfigureAwait(false);
        ThrowIfFailed();
    }

    /// <summary>
    /// Ends all rules, and starts all brokers without topics, groups and schemas. The addresses stay. Close
    /// the clients first, because they remember offsets and ids.
    /// </summary>
    /// <exception cref="TestClusterException">A broker could not start.</exception>
    public async Task Reset()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        Rules.Clear();
        await Task.WhenAll(_brokers.Select(static broker => broker.Kill())).ConfigureAwait(false);
        await Task.WhenAll(_brokers.Select(static broker => Delete(broker.Directory))).ConfigureAwait(false);
        await StartTogether(_brokers).ConfigureAwait(false);
    }

    /// <summary>Resets the connections of all clients with this client.id. They may connect again.</summary>
    /// <returns>The number of connections that were reset.</returns>
    public int Disconnect(string clientId) => _brokers.Sum(broker => broker.Proxy.Disconnect(clientId));

    /// <summary>
    /// Starts a rule for the requests of one API. Of several matching rules, the oldest applies. Rules apply
    /// to clients only, and not to requests between brokers.
    /// </summary>
    public RequestRule On(ApiKey api) => Rules.Add(new RequestRule(api, _brokers.Count));

    /// <exception cref="TestClusterException">A broker has stopped by itself during the test.</exception>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }
        _isDisposed = true;
        await Task.WhenAll(_brokers.Select(static broker => broker.Kill())).ConfigureAwait(false);
        _brokers.ForEach(static broker => broker.Dispose());
        if (_registry.IsValueCreated)
        {
            _registry.Value.Dispose();
        }
        await Delete(DataDirectory).ConfigureAwait(false);
        ThrowIfFailed();
    }

    /// <summary>Reports each failure once, so that it fails only the test in which it happened.</summary>
    private void ThrowIfFailed()
    {
        var failed = _brokers.FindAll(static broker => broker.Failure is not null);
        if (failed.Count > 0)
        {
            var lines = failed.ConvertAll(static it => $"Broker {it.Id} stopped by itself: {it.Failure}");
            failed.ForEach(static broker => broker.ForgetFailure());
            throw new TestClusterException(string.Join('\n', lines));
        }
    }

    private async Task StartBrokers(int count, IReadOnlyDictionary<string, string>? settings)
    {
        for (var id = 1; id <= count; id++)
        {
            _brokers.Add(new TestBroker(id, Path.Combine(DataDirectory, $"{id}"), Rules, _wiring));
        }
        var controllers = _brokers.Take(ControllersMax).ToList();
        _brokers.ForEach(broker => broker.Configure(TestSettings.Of(broker, controllers, count, settings)));
        await StartTogether(_brokers).ConfigureAwait(false);
    }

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

    private TestBroker Find(int id)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _brokers.Find(broker => broker.Id == id) ?? throw new ArgumentOutOfRangeException(
            nameof(id), id, $"The brokers of this cluster have the ids 1 to {_brokers.Count}.");
    }

    private TestAdmin Admin()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _brokers.FindAll(static broker => broker.IsServing) is [_, ..] serving
            ? new TestAdmin(serving.ConvertAll(static broker => broker.ClientPort))
            : throw new TestClusterException("All brokers are down or paused.");
    }
}

/// <summary>Thrown if a <see cref="TestCluster"/> cannot do what the test asked for.</summary>
public sealed class TestClusterException(string message) : Exception(message);
