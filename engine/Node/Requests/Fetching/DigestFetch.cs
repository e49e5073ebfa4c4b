using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>Answers another broker that wants a digest of committed batches instead of the batches.</summary>
internal static class DigestFetch
{
    public static bool IsOne(FetchRequest request, in RequestAccess access) =>
        request.Topics is [{ Partitions: [{ DigestEnd: >= 0 }] }] && OwnClients.IsRepair(access);

    /// <summary>The range is cut to the local log, whose offsets the response has.</summary>
    public static async EngineTask Respond(NodeContext node, Exchange exchange, FetchRequest request)
    {
        var (topicId, asked) = (request.Topics[0].TopicId, request.Topics[0].Partitions[0]);
        var told =
            new FetchResponsePartitionData { PartitionIndex = asked.Partition, Records = RecordData.Empty };
        var partition = node.Find("", topicId, asked.Partition, out var error);
        told.ErrorCode = partition?.CheckReplica(asked.CurrentLeaderEpoch) ?? error;
        if (told.ErrorCode == ErrorCode.None)
        {
            var (log, committed) = (partition!.Log, partition.HighWatermark);
            (told.LogStartOffset, told.HighWatermark) = (log.StartOffset.Value, committed.Value);
            var digest = await BatchDigest.Read(
                node.Shard,
                log,
                Offset.Max(new Offset(asked.FetchOffset), log.StartOffset),
                Offset.Min(new Offset(asked.DigestEnd), committed),
                int.Clamp(asked.PartitionMaxBytes, 1, node.Shard.Memory.WholeBatchBytes));
            told.Digest = digest.Problem is null
                ? new() { Hash = unchecked((long)digest.Hash), EndOffset = digest.End.Value }
                : told.Digest;
        }
        exchange.Respond(
            new FetchResponse { Responses = [new() { TopicId = topicId, Partitions = [told] }] });
    }
}
