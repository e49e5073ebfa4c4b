using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Shares;

/// <summary>A member's acknowledgement of the offsets [First, End).</summary>
internal readonly record struct AcknowledgedRange(long First, long End, ShareVerdict Verdict)
{
    /// <summary>
    /// Appends an acknowledgement batch of a request, which has one type or one type per offset. Returns
    /// false if the batch is invalid. As in Kafka, an overlap of one offset fails only later.
    /// </summary>
    public static bool TryAdd(
        List<AcknowledgedRange> ranges, long first, long last, List<sbyte> types, bool mayRenew)
    {
        var highest = (sbyte)(mayRenew ? ShareVerdict.Renew : ShareVerdict.Reject);
        if (first < (ranges.Count == 0 ? 0 : ranges[^1].End - 1) || last < first || last == long.MaxValue
            || (types.Count != 1 && types.Count != last - first + 1)
            || types.Exists(type => type < 0 || type > highest))
        {
            return false;
        }
        var from = first;
        for (var i = 1; i < types.Count; i++)
        {
            if (types[i] != types[i - 1])
            {
                ranges.Add(new(from, first + i, (ShareVerdict)types[i - 1]));
                from = first + i;
            }
        }
        ranges.Add(new(from, last + 1, (ShareVerdict)types[^1]));
        return true;
    }
}

/// <summary>The acknowledge types of the protocol.</summary>
internal enum ShareVerdict
{
    /// <summary>The offset has no record.</summary>
    Gap = 0,
    Accept,
    Release,
    Reject,

    /// <summary>Restarts the acquisition lock (KIP-1222).</summary>
    Renew,
}

/// <summary>An error code with its message. The default value means success.</summary>
internal readonly record struct ShareError(ErrorCode Code, string? Message = null)
{
    public bool IsNone => Code == ErrorCode.None;
}
