using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Reading;

/// <summary>
/// Handles OffsetForLeaderEpoch, versions 0 to 4 (KIP-101, KIP-320), which returns the end offset of a leader
/// epoch.
/// </summary>
public sealed class OffsetForLeaderEpochHandler(NodeContext node)
    : RequestHandler<OffsetForLeaderEpochRequest>
{
    protected override void Handle(Exchange exchange, OffsetForLeaderEpochRequest request)
    {
        var response = new OffsetForLeaderEpochResponse();
        foreach (var topic in request.Topics)
        {
            var answers = new OffsetForLeaderEpochResponseOffsetForLeaderTopicResult { Topic = topic.Topic };
            foreach (var part in topic.Partitions)
            {
                answers.Partitions.Add(Answer(topic.Topic, part));
            }
            response.Topics.Add(answers);
        }
        exchange.Respond(response);
    }

    private OffsetForLeaderEpochResponseEpochEndOffset Answer(
        string topic, OffsetForLeaderEpochRequestOffsetForLeaderPartition part)
    {
        var answer = new OffsetForLeaderEpochResponseEpochEndOffset { Partition = part.Partition };
        var partition = node.Find(topic, part.Partition);
        answer.ErrorCode = partition?.CheckLeader(part.CurrentLeaderEpoch)
            ?? NodeContext.ErrorOfMissing(node.VisibleTopic(topic), part.Partition);
        if (answer.ErrorCode == ErrorCode.None)
        {
            var end = partition!.Log.Epochs.EndOffsetForEpoch(
                new LeaderEpoch(part.LeaderEpoch), partition.Log.EndOffset);
            answer.LeaderEpoch = end.Epoch.Value;
            answer.EndOffset = end.Start.Value;
        }
        return answer;
    }
}
