using System;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation;

/// <summary>The connections and the lifetime of one simulated client.</summary>
internal sealed class ClientLink(ServiceHost host, RdKafkaSettings settings, string kind, bool createsTopics)
{
    private bool _isDisposed;

    public ServiceHost Host => host;

    public ServiceProcess Process => host.Process;

    public IShard Shard => host.Process.Shard;

    public string Name { get; } =
        $"{settings.Text("client.id") ?? "rdkafka"}#{kind}-{host.NextClientNumber()}";

    public ClusterClient Cluster { get; } =
        new(host.Process.Shard, settings.Cluster(host.Run.Bootstrap, createsTopics));

    public static Handle Handle => throw new NotSupportedException(
        "A simulated client has no native handle. Create each client through the host instead.");

    /// <summary>Call first in each method of the client.</summary>
    public void Enter()
    {
        Process.Enter();
        ObjectDisposedException.ThrowIf(_isDisposed, typeof(IClient));
    }

    /// <summary>Drops the connections. Returns false if there is nothing left to clean up.</summary>
    public bool TryDispose()
    {
        if (_isDisposed || Process.IsOver)
        {
            return false;
        }
        Process.Enter();
        _isDisposed = true;
        Cluster.Close();
        return true;
    }
}
