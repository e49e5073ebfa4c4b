using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>Collects the acknowledgements of one partition for the next request.</summary>
internal sealed class UnsentAcknowledgements
{
    private readonly List<AcknowledgedSpan> _final = [];
    private readonly SortedSet<Offset> _renewed = [];

    public bool HasRenewals => _renewed.Count > 0;

    /// <summary>Adds a range. A renewal covers one offset.</summary>
    public void Add(AcknowledgedSpan range)
    {
        if (range.Type == AcknowledgeType.Renew)
        {
            _renewed.Add(range.First);
            return;
        }

        _renewed.Remove(range.First);
        Append(_final, range);
    }

    /// <summary>
    /// Returns ascending ranges without overlaps, as brokers require. A member can hold two deliveries of one
    /// record after its first lock has expired.
    /// </summary>
    public List<AcknowledgedSpan> ToRanges()
    {
        var ranges = new List<AcknowledgedSpan>();
        var renewals = _renewed.Select(static it => new AcknowledgedSpan(it, it, AcknowledgeType.Renew));
        foreach (var range in _final.Concat(renewals).OrderBy(static it => it.First.Value))
        {
            var first = ranges is [.., var last] ? Offset.Max(range.First, last.Last + 1) : range.First;
            if (first <= range.Last)
            {
                Append(ranges, range with { First = first });
            }
        }

        return ranges;
    }

    private static void Append(List<AcknowledgedSpan> ranges, AcknowledgedSpan range)
    {
        if (ranges is [.., var last] && last.Type == range.Type && last.Last + 1 == range.First)
        {
            ranges[^1] = last with { Last = range.Last };
        }
        else
        {
            ranges.Add(range);
        }
    }
}
