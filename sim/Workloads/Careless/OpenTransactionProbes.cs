using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Transactions;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Describes a producer after its leader has acknowledged a batch, and sends that leader a stale marker, as a
/// deposed coordinator may. No request is repeated, because a later copy could be valid.
/// </summary>
internal sealed class OpenTransactionProbes(CarelessClient client, string id, AcknowledgedBatch batch)
{
    private const int TimeoutMs = 2_000;

    private readonly TransactionSteps _steps = client.Context.Expected.Oracles.Transactions;

    private bool IsStillOpen =>
        _steps.Entries.GetValueOrDefault(id) is { Status: TransactionStatus.Ongoing } open
        && open.Producer == batch.Producer;

    /// <param name="bumpsEpoch">True if every end of a transaction in this epoch gets a new epoch.</param>
    public async EngineTask Run(bool bumpsEpoch)
    {
        var ended = _steps.Partitions[batch.At].Runs.Where(it => it.Marker < batch.Offset).ToList();
        var request = new DescribeProducersRequest
        {
            Topics = [new() { Name = batch.At.Topic, PartitionIndexes = [batch.At.Partition] }],
        };
        var response = await Send<DescribeProducersResponse>(request, version: 0);
        var leader = client.Topics.Image.Topic(batch.At.Topic)!.Partitions[batch.At.Partition].Leader;
        if (response?.Topics[0].Partitions[0] is not { ErrorCode: ErrorCode.None } told
            || leader != batch.Leader)
        {
            return;
        }
        var isOutdated = told.ActiveProducers.Exists(
            it => ended.Exists(run => run.First.Value == it.CurrentTxnStartOffset));
        Check("T2", !isOutdated, "shows a transaction as open that has ended");
        var own = told.ActiveProducers.Find(it => it.ProducerId == batch.Producer.Id.Value);
        if (bumpsEpoch && IsStillOpen)
        {
            var first = _steps.Partitions[batch.At].RunAt(batch.Offset)?.First.Value;
            var shown = (own?.ProducerEpoch, own?.LastSequence, own?.CurrentTxnStartOffset);
            var isRight = shown == (batch.Producer.Epoch, batch.Sequence, first);
            Check("T2", isRight, $"shows {batch.Producer} as {shown}");
        }
        if (own?.CurrentTxnStartOffset <= batch.Offset.Value && !client.MayExpireProducers)
        {
            await SendStaleMarker(own.CoordinatorEpoch, bumpsEpoch);
        }
    }

    private async EngineTask SendStaleMarker(int coordinatorEpoch, bool bumpsEpoch)
    {
        var marker = new WriteTxnMarkersRequestWritableTxnMarker
        {
            ProducerId = batch.Producer.Id.Value,
            ProducerEpoch = batch.Producer.Epoch,
            TransactionResult = client.Random.Chance(1, 2),
            CoordinatorEpoch = int.Max(0, coordinatorEpoch),
            Topics = [new() { Name = batch.At.Topic, PartitionIndexes = [batch.At.Partition] }],
        };
        var (version, flaw) = (client.Version(1, 2), "marker-of-old-coordinator");
        if (coordinatorEpoch >= 0 && client.Random.Chance(1, 2))
        {
            marker.CoordinatorEpoch = coordinatorEpoch - 1;
            marker.ProducerEpoch += (short)client.Random.Below(2);
        }
        else if (bumpsEpoch && version == 2)
        {
            // The marker of the previous transaction has the epoch of this one (KIP-1228).
            marker.TransactionVersion = 2;
            flaw = "marker-of-previous-transaction";
        }
        else if (batch.Producer.Epoch > 0)
        {
            marker.ProducerEpoch--;
            flaw = "marker-of-old-producer";
        }
        else
        {
            return;
        }
        var response =
            await Send<WriteTxnMarkersResponse>(new WriteTxnMarkersRequest { Markers = [marker] }, version);
        var error = response?.Markers[0].Topics[0].Partitions[0].ErrorCode;
        Check("T8", error != ErrorCode.None, $"accepts a {flaw} for {batch.Producer}");
        if (error is ErrorCode.InvalidProducerEpoch or ErrorCode.TransactionCoordinatorFenced)
        {
            client.Context.Shard.Trace.Mark($"client.{flaw}");
        }
    }

    private async EngineTask<TResponse?> Send<TResponse>(IRequest request, short version)
        where TResponse : class, IResponse<TResponse> => (await client.Context.Cluster.Send<TResponse>(
            batch.Leader, request, new(TimeoutMs, version, version))).Response;

    private void Check(string promise, bool holds, string otherwise) =>
        client.Require(promise, batch.At, holds, otherwise);
}

/// <summary>A transactional batch of one record that a leader has acknowledged.</summary>
internal sealed record AcknowledgedBatch(
    NodeId Leader, TopicPartition At, ProducerStamp Producer, int Sequence, Offset Offset);
