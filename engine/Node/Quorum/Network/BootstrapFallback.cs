using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Finds controllers that have moved while this node was down or cut off. Its log then has only their former
/// addresses. After some fetches without success, every second fetch goes to an address of the settings, and
/// the response names the leader's present address.
/// </summary>
internal sealed class BootstrapFallback(QuorumSettings settings)
{
    private const int FailedFetchesMin = 4;

    private LeaderEpoch _epoch = LeaderEpoch.None;
    private long _fetchCount;    // in this epoch, since the last success
    private int _index;

    /// <summary>Call for each request. Returns null if it shall go to its target's address.</summary>
    public NetworkAddress? Redirect(QuorumCall call, VoterSet voters, bool isForced)
    {
        if (call is not FetchCall || !voters.IsDynamic)
        {
            return null;
        }
        _fetchCount = call.Epoch == _epoch ? _fetchCount + 1 : 1;
        _epoch = call.Epoch;
        var isDue = isForced || (_fetchCount > FailedFetchesMin && _fetchCount % 2 == 1);
        if (!isDue || Others(voters) is not [_, ..] others)
        {
            return null;
        }
        _index = (_index + 1) % others.Count;
        return others[_index];
    }

    /// <summary>Call when a leader has served a fetch.</summary>
    public void OnServed() => _fetchCount = 0;

    private List<NetworkAddress> Others(VoterSet voters) =>
    [
        .. settings.Named.Except(settings.Advertised)
            .Except(voters.Voters.SelectMany(static it => it.Endpoints).Select(static it => it.Address)),
    ];
}
