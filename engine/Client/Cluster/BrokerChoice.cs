using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Chooses the broker for requests that any broker can serve. Stays with one broker until it fails or has
/// returned stale metadata for 3 seconds, which suggests that it is isolated from the cluster. Starts at a
/// random bootstrap address, and then cycles through the known brokers and the bootstrap list (KIP-899).
/// </summary>
internal sealed class BrokerChoice
{
    private const long UselessMaxMs = 3_000;    // longer than a typical leader election

    private readonly MetadataCache _metadata;
    private readonly IReadOnlyList<NetworkAddress> _bootstrap;
    private readonly List<NetworkAddress> _candidates = [];
    private NetworkAddress? _current;    // responded last, or is being tried
    private int _failuresInARow;
    private Instant? _uselessSince;

    public BrokerChoice(MetadataCache metadata, IReadOnlyList<NetworkAddress> bootstrap, Prng random)
    {
        Invariant.Assert(bootstrap.Count > 0);
        _metadata = metadata;
        _bootstrap = bootstrap;
        _current = bootstrap[random.Below(bootstrap.Count)];
    }

    public NetworkAddress Current()
    {
        var candidates = Candidates();
        if (_current is not { } current || !candidates.Contains(current))
        {
            _current = candidates[0];
        }
        return _current!.Value;
    }

    public void OnResponse() => _failuresInARow = 0;

    /// <summary>
    /// Called when the current broker returned useful metadata: all partitions have a leader, and all topics
    /// that were marked stale have changed.
    /// </summary>
    public void OnFreshResponse() => _uselessSince = null;

    /// <summary>
    /// Called when the current broker returned stale information. Switches brokers if that goes on for too
    /// long.
    /// </summary>
    public void OnStaleResponse(Instant now)
    {
        _uselessSince ??= now;
        if (now.MsSince(_uselessSince.Value) >= UselessMaxMs)
        {
            MoveOn();
        }
    }

    /// <summary>
    /// Switches to the next broker, unless another failed request has already done so. Returns true when all
    /// candidates have failed in a row, so that the caller should back off.
    /// </summary>
    public bool OnFailed(NetworkAddress asked)
    {
        if (asked != Current())
        {
            return false;
        }
        MoveOn();
        _failuresInARow++;
        if (_failuresInARow < _candidates.Count)
        {
            return false;
        }
        _failuresInARow = 0;
        return true;
    }

    /// <summary>Returns the known brokers, then the bootstrap addresses, without duplicates.</summary>
    public List<NetworkAddress> Candidates()
    {
        _candidates.Clear();
        foreach (var (_, address) in _metadata.Brokers)
        {
            AddOnce(address);
        }
        foreach (var address in _bootstrap)
        {
            AddOnce(address);
        }
        return _candidates;
    }

    private void MoveOn()
    {
        var candidates = Candidates();
        var at = candidates.IndexOf(Current());
        _current = candidates[(at + 1) % candidates.Count];
        _uselessSince = null;
    }

    private void AddOnce(NetworkAddress address)
    {
        if (!_candidates.Contains(address))
        {
            _candidates.Add(address);
        }
    }
}
