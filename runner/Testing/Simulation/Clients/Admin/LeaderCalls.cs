using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EngineIsolation = Testbed.Client.IsolationLevel;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Makes calls to the leaders of partitions. Partitions that do not exist fail at once.</summary>
internal static class LeaderCalls
{
    /// <summary>
    /// Looks up an offset by a timestamp, or by a special value of <see cref="OffsetFinder"/>.
    /// </summary>
    public static EngineTask<List<LeaderResult>> FindOffsets(
        this ClientLink link,
        List<(EnginePartition Partition, long Value)> timestamps,
        EngineIsolation isolation,
        Instant deadline) => link.AskLeaders(
            timestamps,
            deadline,
            (partition, ms) => new OffsetFinder(link.Cluster).Find(partition, ms, isolation, deadline));

    public static async EngineTask<List<LeaderResult>> AskLeaders(
        this ClientLink link,
        List<(EnginePartition Partition, long Value)> items,
        Instant deadline,
        Func<EnginePartition, long, EngineTask<OffsetLookupResult>> call)
    {
        var isReachable = await link.Cluster.FindBrokers(deadline);
        return await AdminCalls.Each(items, async EngineTask<LeaderResult> (one) =>
        {
            var name = one.Partition.ToConfluent();
            if (isReachable && link.AbsenceOf(one.Partition) is { } absence)
            {
                return new(new(name, one.Value, Errors.Of(absence)), -1, Exists: false);
            }
            var found = await call(one.Partition, one.Value);
            return new(
                new(name, found.Offset.Value, AdminCalls.ErrorOf(found.Error)), found.TimestampMs, true);
        });
    }

    /// <summary>
    /// Fails the whole call after a timeout, and with the given code if no partition exists.
    /// </summary>
    public static List<LeaderResult> OrThrow(this List<LeaderResult> results, ErrorCode ifNoneExists) =>
        results.Count > 0 && results.TrueForAll(static one => !one.Exists)
            ? throw Errors.Exception(ifNoneExists, $"{results[0].At.TopicPartition} does not exist.")
            : results.Exists(static one => one.At.Error.Code == ErrorCode.Local_TimedOut)
                ? throw Errors.Exception(ErrorCode.Local_TimedOut)
                : results;
}

/// <summary>
/// The offset that a leader has returned. A missing partition keeps the value of the request.
/// </summary>
internal sealed record LeaderResult(TopicPartitionOffsetError At, long TimestampMs, bool Exists);
