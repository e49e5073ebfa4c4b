using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Followers;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Repairs;

/// <summary>
/// Another broker's replica. It is read as by a consumer, which gets only committed records, and which a
/// follower serves too.
/// </summary>
/// <param name="node">This broker.</param>
/// <param name="partition">The own replica.</param>
/// <param name="broker">The other broker.</param>
/// <param name="epoch">Reads fail unless the other replica is in this leader epoch; None for any.</param>
internal sealed class PeerLog(NodeContext node, Partition partition, int broker, LeaderEpoch epoch)
{
    public const int ReadBytes = 1024 * 1024;
    private const long TimeoutMs = 5_000;

    private BrokerConnection? _connection;

    public int Broker => broker;

    /// <summary>The log start offset of the last response.</summary>
    public Offset Start { get; private set; }

    /// <summary>The high watermark of the last response.</summary>
    public Offset End { get; private set; }

    /// <summary>Whether the last request was served, or refused only because of its offset.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>Returns null if the read fails, or the offset is not committed there.</summary>
    public async EngineTask<ReadOnlyMemory<byte>?> Read(Offset from)
    {
        var part = await Fetch(new() { FetchOffset = from.Value, PartitionMaxBytes = ReadBytes });
        if (part is null || from >= End)
        {
            return null;
        }

        // A leader also sends nothing while it waits for the object store. A digest tells its local start.
        var isRemote = part.Records.SizeBytes == 0 && (await Digest(from, from, 1) is null || from < Start);
        return isRemote ? default(ReadOnlyMemory<byte>?) : part.Records.Memory;
    }

    /// <summary>
    /// Returns null if the request fails. The digest ends at None if the batches cannot be read, or if the
    /// broker runs Kafka or an earlier release.
    /// </summary>
    public async EngineTask<BatchDigest?> Digest(Offset from, Offset end, int bytesMax) =>
        await Fetch(new() { FetchOffset = from.Value, DigestEnd = end.Value, PartitionMaxBytes = bytesMax })
            is { Digest: var digest }
            ? new BatchDigest(unchecked((ulong)digest.Hash), new Offset(digest.EndOffset), 0)
            : null;

    public void Close() => _connection?.Close();

    private async EngineTask<FetchResponsePartitionData?> Fetch(FetchRequestPartition wanted)
    {
        HasAnswered = false;
        if (node.Image.Broker(new NodeId(broker)) is not { IsFenced: false } known
            || known.AddressAt(node.Settings.Security.InterBrokerName) is not { } address)
        {
            return null;
        }
        (wanted.Partition, wanted.CurrentLeaderEpoch) = (partition.Name.Partition, epoch.Value);
        _connection ??= new BrokerConnection(node.Shard, address, node.ToBrokers(OwnClients.Repair));
        var outcome = await _connection.Send<FetchResponse>(
            new FetchRequest { Topics = [new() { TopicId = partition.TopicId, Partitions = [wanted] }] },
            new RequestOptions(TimeoutMs, ReplicaFetcher.FirstVersionWithTopicIds));
        var part = outcome.Response is { Responses: [{ Partitions: [var only] }] } ? only : null;
        HasAnswered = part?.ErrorCode is ErrorCode.None or ErrorCode.OffsetOutOfRange;
        if (part is not { ErrorCode: ErrorCode.None })
        {
            return null;
        }
        (Start, End) = (new Offset(part.LogStartOffset), new Offset(part.HighWatermark));
        return part;
    }
}
