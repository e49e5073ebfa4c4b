using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Node.Shares;

namespace Testbed.Node.ShareLeaders;

/// <summary>
/// Tells the operator where a share partition passes over records, or may deliver aborted ones. Kafka's
/// defaults have these effects, and the protocol cannot tell them to a member.
/// </summary>
internal sealed class ShareNotices(ITrace trace, DroppingGroups drops, string group, TopicPartition partition)
{
    private bool _hasToldOfTransactions;

    public void OnDropped(ShareRange range)
    {
        drops.OnDropped(group);
        trace.EmitIfListening(
            new ShareRecordsDropped(group, partition, range.First, range.End, range.DeliveryCount));
    }

    /// <summary>Called when a group without share.auto.offset.reset starts at the end.</summary>
    public void OnStartedAt(Offset first, Offset logStart)
    {
        if (first > logStart)
        {
            Tell($"starts at offset {first} of {partition}, and skips the records before it. To get them, "
                + "stop its members and run testbed share-groups --reset-offsets. For further topics, set "
                + "the group's share.auto.offset.reset");
        }
    }

    /// <summary>Called when a group without share.isolation.level reads a transactional batch.</summary>
    public void OnTransaction()
    {
        if (!_hasToldOfTransactions)
        {
            _hasToldOfTransactions = true;
            Tell($"also gets the records of aborted transactions in {partition}. Set the group's "
                + "share.isolation.level to read_committed, or to read_uncommitted to keep that");
        }
    }

    public void OnTopicDeleted(long waitingCount)
    {
        if (waitingCount > 0)
        {
            Tell($"writes no dead letters for {waitingCount} failed records of {partition}, because their "
                + "topic is deleted");
        }
    }

    private void Tell(string words) => trace.EmitIfListening(new ShareNoticeGiven(group, words));
}
