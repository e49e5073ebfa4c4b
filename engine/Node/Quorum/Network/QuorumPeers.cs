using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// Manages the addresses of and connections to the other replicas. Fetches use a separate connection, because
/// a fetch may wait for half a second and must not delay other requests.
/// </summary>
internal sealed class QuorumPeers(
    IShard shard, QuorumSettings settings, IPeerResponseSink taker) : IPeerResponseSink
{
    private const long AvoidingMs = 30_000;

    private readonly Dictionary<(NetworkAddress To, bool IsFetch), PeerConnection> _connections = [];

    // Addresses by node id. Removed voters are kept, because a leader leads until its removal is committed.
    private readonly SortedDictionary<int, NetworkAddress> _addresses = [];

    // By node id: the address that a leader announced, and its address in the voter set at that time.
    private readonly SortedDictionary<int, (NetworkAddress Now, NetworkAddress? Before)> _moved = [];
    private readonly BootstrapFallback _fallback = new(settings);
    private (QuorumCall Call, VoterSet Voters)? _redirected;    // the last fetch that the fallback took
    private (QuorumCall Call, NetworkAddress Address)? _lastFetch;
    private (NodeId Leader, LeaderEpoch Epoch, NetworkAddress Address)? _serving;
    private VoterSet _avoided = VoterSet.Empty;
    private Instant _avoidedUntil;
    private int _bootstrapIndex;
    private bool _hasReportedMismatch;    // a cluster id mismatch has been reported

    /// <summary>
    /// Avoids the addresses of these voters. In a clone, they belong to an original that may return. The time
    /// is limited, because the leader may really have one of them.
    /// </summary>
    public void Avoid(VoterSet stored) => (_avoided, _avoidedUntil) = (stored, shard.Now.PlusMs(AvoidingMs));

    /// <summary>Whether <see cref="Avoid"/> still keeps the node from this address of the voter.</summary>
    public bool Avoids(NodeId voter, NetworkAddress? address) =>
        shard.Now < _avoidedUntil && address == AddressIn(_avoided, voter);

    /// <summary>
    /// Returns the address at which this leader has served a fetch, or null. A leader cannot move within its
    /// epoch, so this beats the voter set. While a node catches up, that set may have former addresses, which
    /// in a clone are those of the original.
    /// </summary>
    public NetworkAddress? ServingAddress(NodeId leader, LeaderEpoch epoch) =>
        _serving is { } it && it.Leader == leader && it.Epoch == epoch ? it.Address : null;

    /// <summary>
    /// Sends a request to its target, whose address is looked up in <paramref name="voters"/>. If the address
    /// is unknown, the request is dropped without a callback.
    /// </summary>
    public void Ask(QuorumCall call, VoterSet voters)
    {
        var isAvoided = shard.Now < _avoidedUntil && !call.To.IsNone
            && Avoids(call.To.Node, AddressOf(call, voters));
        var fallback = _fallback.Redirect(call, voters, isForced: isAvoided);
        if (fallback is not null)
        {
            shard.Trace.Mark("quorum-bootstrap-fallback");
            _redirected = (call, voters);
        }
        if ((fallback ?? (isAvoided ? null : AddressOf(call, voters))) is not { } address)
        {
            shard.Trace.Mark("quorum-address-unknown");
            return;
        }
        if (call is FetchCall && !call.To.IsNone && fallback is null)    // a bootstrap address may be shared
        {
            _lastFetch = (call, address);
        }
        var key = (address, call is FetchCall or FetchSnapshotCall);
        if (!_connections.TryGetValue(key, out var connection) || !connection.TryKeep())
        {
            connection = new PeerConnection(shard, address, settings, this)
            {
                DoubtsVersions = connection is { DoubtsVersions: true },
            };
            _connections[key] = connection;
        }
        connection.Ask(call is BeginQuorumEpochCall begin && voters.IsDynamic
            ? begin with { LeaderEndpoint = settings.Endpoint }
            : call);
    }

    /// <summary>
    /// Stores the address that a leader announced. It may differ from the voter set until the leader has
    /// updated its entry there.
    /// </summary>
    public void OnLeader(NodeId leader, NetworkAddress address, VoterSet voters)
    {
        _moved[leader.Value] = (address, AddressIn(voters, leader));
        _serving = null;
    }

    void IPeerResponseSink.OnResponse(QuorumCall call, QuorumResponse? response)
    {
        if (response?.LeaderAddress is { } address)
        {
            _addresses[response.Leader.Value] = address;
            if (_redirected is { } last && ReferenceEquals(last.Call, call))
            {
                OnLeader(response.Leader, address, last.Voters);
            }
        }
        if (response is QuorumFetchResponse)
        {
            _fallback.OnServed();
            if (_lastFetch is { } fetch && ReferenceEquals(fetch.Call, call))
            {
                _serving = (response.Leader, response.Epoch, fetch.Address);
            }
        }
        if (response?.Error == ErrorCode.InconsistentClusterId && !_hasReportedMismatch)
        {
            _hasReportedMismatch = true;
            shard.Trace.Emit(new QuorumOfAnotherCluster(call.To.Node, settings.ClusterId));
        }
        taker.OnResponse(call, response);
    }

    private NetworkAddress? AddressOf(QuorumCall call, VoterSet voters)
    {
        var replica = call.To;
        if (replica.IsNone)
        {
            return NextBootstrap();
        }
        foreach (var voter in voters.Voters)
        {
            if (voter.Endpoints is [var endpoint, ..])
            {
                _addresses[voter.Key.Node.Value] = endpoint.Address;
            }
        }
        if (ServingAddress(replica.Node, call.Epoch) is { } serving)
        {
            return serving;
        }
        if (_moved.TryGetValue(replica.Node.Value, out var moved)
            && moved.Before == AddressIn(voters, replica.Node))
        {
            return moved.Now;
        }
        return _addresses.TryGetValue(replica.Node.Value, out var address) ? address : null;
    }

    private static NetworkAddress? AddressIn(VoterSet voters, NodeId node) =>
        voters.Find(node) is { Endpoints: [var endpoint, ..] } ? endpoint.Address : null;

    /// <summary>Returns the bootstrap servers round robin; null if there are none.</summary>
    private NetworkAddress? NextBootstrap()
    {
        if (settings.Bootstrap.Count == 0)
        {
            return null;
        }
        _bootstrapIndex = (_bootstrapIndex + 1) % settings.Bootstrap.Count;
        return settings.Bootstrap[_bootstrapIndex];
    }
}
