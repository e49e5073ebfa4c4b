using System.Diagnostics.Metrics;
using System.Linq;
using System.Runtime.CompilerServices;
using Testbed.Foundation;
using Testbed.Node.Shares;

namespace Testbed.Runner.Monitoring;

/// <summary>Counts acknowledgements and expired locks. Only the shard's thread writes.</summary>
internal sealed class ShareMeters
{
    private readonly long[] _verdicts = new long[(int)ShareVerdict.Renew + 1];
    private long _expiredLocks;

    public ShareMeters(Meter meter)
    {
        meter.CreateObservableCounter(
            "testbed.share.acknowledgements",
            () => _verdicts.Select(static (count, i) => NodeMeters.Of(count, ("type", $"{(ShareVerdict)i}"))),
            description: "Records that members of share groups have acknowledged.");
        meter.CreateObservableCounter(
            "testbed.share.locks.expired", () => _expiredLocks, description: "Records whose lock expired.");
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]    // only one case remains for each type
    public void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        switch (happened)
        {
            case ShareRecordsAcknowledged it:
                foreach (var (first, end, verdict) in it.Verdicts)
                {
                    _verdicts[(int)verdict] = unchecked(_verdicts[(int)verdict] + end - first);
                }
                break;
            case ShareLocksExpired it:
                _expiredLocks += it.Count;
                break;
        }
    }
}
