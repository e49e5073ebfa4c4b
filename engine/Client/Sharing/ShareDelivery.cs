using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>The records of one partition that one ShareFetch response has locked for this member.</summary>
internal sealed class ShareDelivery(ClientShareSession session, ShareTarget target)
{
    private readonly List<bool> _isSettled = [];    // by index in Records

    /// <summary>The locks end with this session.</summary>
    public ClientShareSession Session => session;

    public ShareTarget Target => target;

    public List<ShareRecord> Records { get; } = [];

    /// <summary>
    /// Picks the acquired records out of the batches. Acknowledges acquired offsets without a record as gaps,
    /// and releases those that it cannot read. Returns the error of a damaged batch.
    /// </summary>
    public ErrorCode Read(ShareFetchResponsePartitionData data, BatchDecoder decoder)
    {
        var batches = new FetchedBytes(
            new() { Records = data.Records }, IsolationLevel.ReadUncommitted, decoder);
        var ranges = data.AcquiredRecords.OrderBy(static it => it.FirstOffset).ToList();
        var (read, readEnd, index) = (new List<ConsumedRecord>(), new Offset(ranges[0].FirstOffset), 0);
        var countMax = int.CreateSaturating(ranges[^1].LastOffset + 1 - readEnd.Value);
        var error = batches.Take(ref readEnd, countMax, read);
        foreach (var range in ranges)
        {
            var (next, end) = (new Offset(range.FirstOffset), new Offset(range.LastOffset + 1));
            for (; index < read.Count && read[index].Offset < end; index++)
            {
                if (read[index] is var record && record.Offset >= next)
                {
                    Add(next, record.Offset, AcknowledgeType.Gap);
                    record = record with { DeliveryCount = range.DeliveryCount };
                    Records.Add(new(record) { Delivery = this, Index = Records.Count });
                    _isSettled.Add(false);
                    next = record.Offset + 1;
                }
            }

            Add(next, Offset.Min(end, readEnd), AcknowledgeType.Gap);
            Add(Offset.Max(next, readEnd), end, AcknowledgeType.Release);
        }

        return error;
    }

    /// <summary>Returns false if the record has already been accepted, released or rejected.</summary>
    public bool Acknowledge(int index, AcknowledgeType type)
    {
        if (_isSettled[index])
        {
            return false;
        }

        _isSettled[index] = type != AcknowledgeType.Renew;
        var offset = Records[index].Record.Offset;
        Add(offset, offset + 1, type);
        return true;
    }

    public void AcknowledgeRest(AcknowledgeType type)
    {
        for (var i = 0; i < Records.Count; i++)
        {
            Acknowledge(i, type);
        }
    }

    private void Add(Offset first, Offset end, AcknowledgeType type)
    {
        if (first < end)
        {
            session.Add(target, new AcknowledgedSpan(first, end - 1, type));
        }
    }
}
