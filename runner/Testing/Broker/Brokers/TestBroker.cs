using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Node.Settings;

namespace Testbed.Testing;

/// <summary>One broker of a test cluster: its ports, its proxies, and its node while that runs.</summary>
internal sealed class TestBroker(
    int id, string directory, BrokerPorts ports, ProxyOptions proxies, ClusterWiring wiring) : IDisposable
{
    private const int StartSecondsMax = 60;

    private readonly List<BrokerProxy> _proxies =
        [.. ports.Clients.Select(_ => new BrokerProxy(id, proxies))];
    private NodeSettings? _settings;
    private NodeHost? _node;
    private TaskCompletionSource? _pause;
    private string? _failure;

    public int Id => id;

    public string Directory => directory;

    public int ClientPort => ports.Clients[0].Port;

    public int? ContainerPort => ports.Clients.ElementAtOrDefault(1)?.Port;

    public int PeerPort => ports.Peer.Port;

    public int ControllerPort => ports.Controller.Port;

    public NodeSettings Settings => _settings!;

    public bool IsDown => _node is null;

    public bool IsServing => ServingNode is not null;

    public NodeHost? ServingNode => _pause is null ? _node : null;

    public string State => IsServing ? "up" : IsDown ? "down" : "paused";

    /// <summary>The reason if the node has stopped by itself.</summary>
    public string? Failure =>
        _failure ?? (_node?.Failure is { IsCompleted: true } ended ? ended.Result : null);

    public void Configure(NodeSettings settings) => _settings = settings;

    /// <summary>Starts the node. Completes without a node if <paramref name="stop"/> is cancelled.</summary>
    public async Task Start(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromSeconds(StartSecondsMax));
        var shard = new ShardOptions
        {
            Id = new ShardId(_settings!.NodeId, 0),
            IsTemporary = true,
            TakeReserved = port => ports.All.Find(one => one.Port == port)?.Take(),
        };
        shard = wiring.Equip(shard, _settings);
        (_node, var problem) =
            await NodeHost.StartOn(shard, _settings, static _ => null, limit.Token).ConfigureAwait(false);
        if (_node is not null)
        {
            await StartProxies(_node).ConfigureAwait(false);
        }
        else if (!stop.IsCancellationRequested)
        {
            problem ??= $"it found no active controller in {StartSecondsMax} s. "
                + "The first three brokers are controllers, and a majority of the controllers must run. "
                + "Restart or resume the missing ones together, with Task.WhenAll.";
            throw new TestClusterException($"Broker {id} did not start: {problem}");
        }
    }

    /// <summary>Forgets the failure of an earlier start of the node.</summary>
    public void ForgetFailure() => _failure = null;

    public Task Kill() => End(static node => node.Kill());

    public Task Stop() => End(static node => node.DisposeAsync().AsTask());

    public Task Pause()
    {
        var node = _node ?? throw new TestClusterException($"Broker {id} is down, so it cannot be paused.");
        if (_pause is not null)
        {
            return Task.CompletedTask;
        }
        _pause = new TaskCompletionSource();
        return node.Pause(_pause.Task);
    }

    public void Resume()
    {
        _pause?.SetResult();
        _pause = null;
    }

    /// <summary>Closes the connections of a client id, and returns their number.</summary>
    public int Disconnect(string clientId) => _proxies.Sum(proxy => proxy.Disconnect(clientId));

    public void Dispose() => ports.Dispose();

    /// <summary>The node's first listeners are those for clients, in the order of the proxies.</summary>
    private async Task StartProxies(NodeHost node)
    {
        foreach (var (index, port) in ports.Clients.Index())
        {
            if (port.Take() is not { } listener)
            {
                await Kill().ConfigureAwait(false);
                throw new TestClusterException(
                    $"Broker {id} did not start: another program has its port {port.Port}. Try again.");
            }
            _proxies[index].Start(listener, node.Ports[index]);
        }
    }

    private async Task End(Func<NodeHost, Task> end)
    {
        if (_node is not { } node)
        {
            return;
        }
        _failure = Failure;
        _node = null;
        var ending = end(node);
        Resume();    // only now, so that a killed node handles none of the requests that have piled up
        await ending.ConfigureAwait(false);
        _proxies.ForEach(static proxy => proxy.Stop());
        ports.All.ForEach(static port => port.Renew());
    }
}
