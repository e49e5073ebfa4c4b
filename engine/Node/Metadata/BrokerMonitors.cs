using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Node.Metadata;

/// <summary>
/// The active controller's idle monitoring connections to all brokers. When a broker process dies, its
/// operating system closes the connection and refuses new ones. The controller can then fence the broker
/// without waiting for the session timeout.
/// </summary>
/// <remarks>
/// A timeout or an unreachable host does not prove that the broker is dead, so those cases are left to the
/// session timeout. If a broker keeps sending heartbeats after a refused connection, the refusal came from
/// the network. That broker incarnation is not monitored again.
/// </remarks>
/// <param name="shard">Provides the network and timers.</param>
/// <param name="listenerName">inter.broker.listener.name; null for each broker's first listener.</param>
/// <param name="onLost">
/// Called when a connection fails, with the broker id, the broker epoch, and whether the broker is known to
/// be dead.
/// </param>
internal sealed class BrokerMonitors(IShard shard, string? listenerName, Action<NodeId, long, bool> onLost)
{
    private readonly SortedDictionary<int, BrokerMonitor> _lines = [];

    /// <summary>Connects to each new unfenced broker incarnation, except <paramref name="self"/>.</summary>
    public void Follow(MetadataImage image, NodeId self)
    {
        foreach (var broker in image.LiveBrokers)
        {
            if (broker.Id == self)
            {
                continue;
            }
            if (_lines.TryGetValue(broker.Id.Value, out var line) && line.Epoch == broker.Epoch)
            {
                continue;
            }
            line?.Close();
            if (broker.AddressAt(listenerName) is { } address)
            {
                var isSecure =
                    broker.Endpoints.Any(one => one.Address == address && one.SecurityProtocol != 0);
                _lines[broker.Id.Value] = new BrokerMonitor(shard, address, broker.Id, broker.Epoch, onLost)
                {
                    IsSecure = isSecure,
                };
            }
        }
    }

    public void Close()
    {
        foreach (var line in _lines.Values)
        {
            line.Close();
        }
        _lines.Clear();
    }
}
