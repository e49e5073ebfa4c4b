using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Client;
using Testbed.Wire.Messages;
using EngineAdmin = Testbed.Client.Admin;
using EngineIsolation = Testbed.Client.IsolationLevel;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client about the offsets and leaders of partitions.</summary>
internal static class PartitionCalls
{
    public static Task<List<DeleteRecordsResult>> DeleteRecords(
        this AdminCalls calls, IEnumerable<TopicPartitionOffset> offsets, DeleteRecordsOptions options)
    {
        var (link, deadline) = (calls.Link, calls.Enter(options.RequestTimeout));
        _ = calls.OperationMs(options.OperationTimeout);
        var all =
            offsets.Select(static one => (Id: one.TopicPartition.ToEngine(), one.Offset.Value)).ToList();
        if (all.Count == 0 || all.Select(static one => one.Id).HasDuplicates())
        {
            return AdminCalls.Invalid<List<DeleteRecordsResult>>("Name one or more different partitions.");
        }
        return link.Process.Begin(
            () => link.AskLeaders([.. all.Order()], deadline, async (partition, before) =>
            {
                var deleted = await new EngineAdmin(link.Cluster)
                    .DeleteRecords(partition, before, link.Cluster.LeftMs(deadline));
                return new OffsetLookupResult(deleted.Error, deleted.Begin, -1);
            }),
            static results => results.OrThrow(ErrorCode.Local_NoEnt)
                .Select(static one => new DeleteRecordsReport
                {
                    Topic = one.At.Topic,
                    Partition = one.At.Partition,
                    Offset = one.At.Offset,
                    Error = one.At.Error,
                })
                .OrThrow(static one => one.Error, static reports => new DeleteRecordsException(reports))
                .ConvertAll(static one => new DeleteRecordsResult
                {
                    Topic = one.Topic, Partition = one.Partition, Offset = one.Offset,
                }));
    }

    public static Task<ListOffsetsResult> ListOffsets(
        this AdminCalls calls, IEnumerable<TopicPartitionOffsetSpec> specs, ListOffsetsOptions options)
    {
        var deadline = calls.Enter(options.RequestTimeout);
        var all = specs.Select(static one => (Id: one.TopicPartition.ToEngine(), Ms: MsOf(one.OffsetSpec)))
            .ToList();
        if (all.Select(static one => one.Id).HasDuplicates() || all.Exists(
            static one =>
                one.Id is { Topic: "" } or { Partition: < 0 } || one.Ms < OffsetFinder.MaxTimestamp))
        {
            return AdminCalls.Invalid<ListOffsetsResult>("Name different, valid partitions and timestamps.");
        }
        var (link, isolation) = (calls.Link, (EngineIsolation)options.IsolationLevel);
        return link.Process.Begin(() => link.FindOffsets(all, isolation, deadline), static results =>
        {
            results.OrThrow(ErrorCode.Local_NoEnt);
            var infos = results.ConvertAll(static one => new ListOffsetsResultInfo
            {
                Timestamp = one.TimestampMs,
                TopicPartitionOffsetError =
                    one.Exists ? one.At : new(one.At.TopicPartition, Offset.Unset, one.At.Error),
            });
            return results.Find(static one => one.At.Error.IsError) is { } failed
                ? throw new ListOffsetsException(new() { ResultInfos = infos, Error = failed.At.Error })
                : new ListOffsetsResult { ResultInfos = infos };
        });
    }

    /// <summary>Takes no options, because Confluent.Kafka ignores them.</summary>
    public static Task<ElectLeadersResult> ElectLeaders(
        this AdminCalls calls, Confluent.Kafka.ElectionType type, IEnumerable<TopicPartition>? partitions)
    {
        var deadline = calls.Enter(null);
        var all = partitions?.ToEngine();
        if (all?.HasDuplicates() == true)
        {
            return AdminCalls.Invalid<ElectLeadersResult>("Name each partition once.");
        }
        var request = new ElectLeadersRequest
        {
            ElectionType = (sbyte)type,
            TopicPartitions = all?.ConvertAll(static one =>
                new ElectLeadersRequestTopicPartitions { Topic = one.Topic, Partitions = [one.Partition] }),
        };
        return calls.Ask(request, deadline, static (ElectLeadersResponse response) =>
        {
            response.ErrorCode.ThrowIfFailed();
            var results = response.ReplicaElectionResults.SelectMany(
                static topic => topic.PartitionResult,
                static (topic, one) =>
                    new TopicPartitionError(
                        topic.Topic, one.PartitionId, one.ErrorCode.OfBroker(one.ErrorMessage)));
            return new ElectLeadersResult
            {
                TopicPartitions = results.OrThrow(
                    static one => one.Error,
                    static reports => new ElectLeadersException(new() { TopicPartitions = reports })),
            };
        });
    }

    private static long MsOf(OffsetSpec spec) => spec switch
    {
        OffsetSpec.EarliestSpec => OffsetFinder.Earliest,
        OffsetSpec.LatestSpec => OffsetFinder.Latest,
        OffsetSpec.MaxTimestampSpec => OffsetFinder.MaxTimestamp,
        _ => ((OffsetSpec.TimestampSpec)spec).Timestamp,
    };
}
