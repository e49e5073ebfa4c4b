using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The simulated network: host names and a directed link for each pair of nodes. Network faults act through
/// this class. <see cref="Pipe"/> carries the traffic.
/// </summary>
public sealed class SimNetwork
{
    private readonly World _world;
    private readonly Dictionary<string, SimNode> _hosts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<(int From, int To), Link> _links = [];

    private byte[] _scratch = [];
    private long _messageCount;
    private Pipe? _sending;    // set only while message watchers are called for this pipe

    internal SimNetwork(World world) => _world = world;

    internal World World => _world;

    internal ProduceRefusals Refusals { get; } = new();

    /// <summary>
    /// Called when a fault delays or drops traffic on a link, with the time at which that effect ends.
    /// </summary>
    internal Action<Link, Instant>? Hindered { get; set; }

    /// <summary>Called when a machine closes a connection that was open.</summary>
    internal Action<NodeId, SimConnection, CloseReason>? Closing { get; set; }

    /// <summary>Called when a listener has taken a new connection, which it may have closed again.</summary>
    internal Action<SimShard, SimConnection, IConnectionSink>? Accepted { get; set; }

    /// <summary>Returns the machine that relays connections to a real address.</summary>
    internal Func<NetworkAddress, SimNode?>? StandIns { get; set; }

    internal NetworkOptions Options => _world.Options.Network;

    /// <summary>
    /// Drops all traffic from one node to the other. The opposite direction is not affected.
    /// </summary>
    public void Cut(NodeId from, NodeId to) => LinkOf(from, to).Cuts++;

    /// <summary>
    /// Undoes one <see cref="Cut"/>. Data sent meanwhile arrives in order with the next retransmission.
    /// </summary>
    public void Heal(NodeId from, NodeId to) => LinkOf(from, to).Heal();

    public bool IsCut(NodeId from, NodeId to) => LinkOf(from, to).IsCut;

    /// <summary>Returns when <paramref name="to"/> last received data from <paramref name="from"/>.</summary>
    public Instant ReachedAt(NodeId to, NodeId from) => LinkOf(from, to).ReachedAt;

    /// <summary>
    /// Whether <paramref name="node"/> still has a connection to a machine that has lost power. The node
    /// notices only when it sends data or a request times out.
    /// </summary>
    public bool HasHalfOpen(NodeId node) =>
        (_world.Node(node).Shard?.Network as ShardNetwork)?.HasHalfOpen() == true;

    /// <summary>
    /// Undoes all cuts and stalls, and resets the connections silenced by <see cref="ForgetConnections"/>.
    /// </summary>
    public void HealAll()
    {
        foreach (var link in _links.Values)
        {
            link.Cuts = 0;
            link.StalledUntil = default;
        }
        foreach (var node in _world.Nodes)
        {
            (node.Shard?.Network as ShardNetwork)?.BreakForgotten();
        }
    }

    /// <summary>
    /// Cuts the links from the given nodes to all others, and with <paramref name="isBothWays"/> also the
    /// reverse links. Returns the links for <see cref="Heal(IReadOnlyList{Link})"/>.
    /// </summary>
    internal IReadOnlyList<Link> CutOff(IReadOnlyList<int> side, bool isBothWays)
    {
        var cut = new List<Link>();
        foreach (var inside in _world.Nodes.Where(node => side.Contains(node.Id.Value)))
        {
            foreach (var outside in _world.Nodes.Where(node => !side.Contains(node.Id.Value)))
            {
                cut.Add(LinkOf(inside.Id, outside.Id));
                if (isBothWays)
                {
                    cut.Add(LinkOf(outside.Id, inside.Id));
                }
            }
        }
        cut.ForEach(static link => link.Cuts++);
        return cut;
    }

    /// <summary>Cuts the links between a node and some others, both ways.</summary>
    internal IReadOnlyList<Link> CutBetween(NodeId node, IEnumerable<NodeId> others)
    {
        var cut = others.SelectMany(other => new[] { LinkOf(node, other), LinkOf(other, node) }).ToList();
        cut.ForEach(static link => link.Cuts++);
        return cut;
    }

    /// <summary>Undoes one cut of each link.</summary>
    internal void Heal(IReadOnlyList<Link> cut)
    {
        foreach (var link in cut)
        {
            link.Heal();
        }
    }

    /// <summary>
    /// Delays all traffic from one node to the other until <paramref name="until"/>, keeping its order. Never
    /// shortens an existing stall.
    /// </summary>
    public void Stall(NodeId from, NodeId to, Instant until)
    {
        var link = LinkOf(from, to);
        link.StalledUntil = Instant.Max(link.StalledUntil, until);
    }

    /// <summary>
    /// Delays the message being sent and all later traffic on its connection, but not other connections. May
    /// be called only from <see cref="IMessageWatcher.OnSent"/>.
    /// </summary>
    public void HoldSending(Instant until) => Sending.Hold(until);

    /// <summary>The pipe of the message that <see cref="IMessageWatcher.OnSent"/> is called for.</summary>
    internal Pipe Sending => _sending ?? throw new InvariantException("no message is being sent");

    /// <summary>Overrides the latency of one link. Each connection keeps its order.</summary>
    public void SetDelay(NodeId from, NodeId to, Delay delay) => LinkOf(from, to).Delay = delay;

    /// <summary>Resets all connections between two nodes at both ends, and returns their count.</summary>
    public int ResetConnections(NodeId one, NodeId other)
    {
        var shard = _world.Node(one).Shard;
        return shard is null ? 0 : ((ShardNetwork)shard.Network).ResetConnections(other);
    }

    /// <summary>
    /// Makes the existing connections between two nodes silently drop all traffic, and returns their count.
    /// </summary>
    public int ForgetConnections(NodeId one, NodeId other)
    {
        var shard = _world.Node(one).Shard;
        return shard is null ? 0 : ((ShardNetwork)shard.Network).ForgetConnections(other);
    }

    /// <summary>Returns a temporary buffer that is valid until the next call.</summary>
    internal Span<byte> Scratch(int count)
    {
        if (_scratch.Length < count)
        {
            _scratch = new byte[Math.Max(count, 64 * 1024)];
        }
        return _scratch.AsSpan(0, count);
    }

    internal long NextMessageNumber() => ++_messageCount;

    /// <summary>Called by a pipe after it sends these bytes and before any of them arrives.</summary>
    internal void OnSending(Pipe pipe, ReadOnlySpan<byte> bytes)
    {
        _sending = pipe;
        pipe.Messages?.OnSent(bytes);
        _sending = null;
    }

    internal void Register(SimNode node) => _hosts.Add(node.Host, node);

    internal SimNode? Resolve(NetworkAddress address, SimNode asking) => StandIns?.Invoke(address)
        ?? (address.Host == "localhost" ? asking : _hosts.GetValueOrDefault(address.Host));

    internal Link LinkOf(NodeId from, NodeId to)
    {
        if (!_links.TryGetValue((from.Value, to.Value), out var link))
        {
            link = new Link(_world.Node(from), _world.Node(to), Options.Delay);
            _links.Add((from.Value, to.Value), link);
        }
        return link;
    }
}
