using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Restores;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V14 with the clients of a restored cluster. It restores one topic of the backup a second
/// time, under another name, and may kill that command or a node meanwhile.
/// </summary>
/// <remarks>
/// The two restores decide in different ways what has committed: the cluster by its coordinators, and the
/// command by reading the backup. A consumer must get the same records from both, and each group the same
/// offsets. A new producer must then be able to write.
/// </remarks>
/// <param name="drill">The restored cluster.</param>
/// <param name="manifest">Its backup.</param>
/// <param name="compacted">The partitions that it has compacted so far.</param>
/// <param name="random">Chooses the topic and the faults.</param>
internal sealed class TopicRestoreDrill(
    DrillCluster drill, BackupManifest manifest, HashSet<TopicPartition> compacted, Prng random)
{
    private const string Copy = "restored-again";
    private const long TimeoutMs = 60_000;
    private const long PauseMs = 200;
    private const int AttemptsMax = 5;

    private List<SavedPartition> _partitions = [];

    private string Topic => _partitions[0].Name.Topic;

    /// <summary>Returns what is wrong, or null.</summary>
    public string? Run()
    {
        var topics = manifest.Partitions.Where(static it => !it.Name.Topic.StartsWith('_'))
            .GroupBy(static it => it.TopicId).Where(static all => all.Any(static it => it.Pieces is [_, ..]));
        if (random.Shuffled(topics) is not [var chosen, ..])
        {
            return null;
        }
        _partitions = [.. chosen];
        return Restore() ?? drill.Ask(Judge) switch
        {
            null => "leaves a client waiting",
            "" => null,
            var flaw => flaw,
        };
    }

    private static ulong HashOf(ConsumedRecord record) => record.Headers
        .Select(static it => it.Value).Append(record.Key).Append(record.Value)
        .Aggregate(
            StableHash.Add(StableHash.Seed, record.TimestampMs),
            static (hash, bytes) => StableHash.Add(hash, bytes is { } it ? Crc32C.Of(it.Span) : -1L));

    /// <summary>Aborts the open transactions as a new producer would, and awaits the commits.</summary>
    private static async EngineTask EndTransactions(ClusterQueries queries)
    {
        while (true)
        {
            var listed = await queries.Admin.ListTransactions(new(), TimeoutMs);
            var open = (listed.Value ?? [])
                .Where(static it => it.State is "Ongoing" or "PrepareCommit" or "PrepareAbort").ToList();
            if (listed.IsOk && open is [])
            {
                return;
            }
            foreach (var it in open.Where(static it => it.State == "Ongoing"))
            {
                await queries.Admin.FenceProducers(it.TransactionalId, TimeoutMs);
            }
            await queries.Shard.Delay(PauseMs);
        }
    }

    /// <summary>Starts again if retention overtakes it.</summary>
    private static async EngineTask<ReadRecords> Read(ClusterQueries queries, TopicPartition partition)
    {
        const IsolationLevel Committed = IsolationLevel.ReadCommitted;
        var admin = queries.Admin;
        var options = new ConsumerOptions { Isolation = Committed, FetchWaitMs = 1 };
        while (true)
        {
            var start = await admin.ListOffset(partition, OffsetFinder.Earliest, Committed, TimeoutMs);
            var end = await admin.ListOffset(partition, OffsetFinder.Latest, Committed, TimeoutMs);
            var error = start.Error == ErrorCode.None ? end.Error : start.Error;
            var records = new List<(long, ulong)>();
            var consumer = new PartitionConsumer(queries.Client, options);
            consumer.Assign(partition, Offset.Max(Offset.Zero, start.Offset));
            while (error == ErrorCode.None && consumer.Position(partition) < end.Offset)
            {
                var poll = await consumer.Poll(TimeoutMs);
                records.AddRange(poll.Records.Select(static it => (it.Offset.Value, HashOf(it))));
                error = poll.Error;
            }
            consumer.Close();
            if (error == ErrorCode.None)
            {
                return new(start.Offset.Value, end.Offset.Value, records);
            }
            await queries.Shard.Delay(PauseMs);
        }
    }

    private BackupObjects ObjectsOf(ClusterQueries queries) =>
        new(queries.Shard, drill.World.Store.Connect((SimShard)queries.Shard));

    private string? Restore()
    {
        var isDisturbed = random.Chance(1, 2);
        if (isDisturbed)
        {
            drill.Ask(Attempt, limitMs: random.Between(1, 400));
        }
        if (isDisturbed && random.Chance(1, 2))
        {
            var node = random.Shuffled(drill.Nodes)[0];
            drill.End(node);
            drill.Start(node);
        }
        var problem = drill.Ask(Attempt);
        for (var count = 1; isDisturbed && problem != "" && count < AttemptsMax; count++)
        {
            drill.World.RunForMs(5 * PauseMs);
            problem = drill.Ask(Attempt);
        }
        return problem == "" ? null : $"of topic {Topic} fails: {problem ?? "it does not end"}";
    }

    /// <summary>Returns the failure, or "" if this or an earlier attempt has completed the restore.</summary>
    private async EngineTask<string> Attempt(ClusterQueries queries)
    {
        var options = new TopicRestoreOptions(Topic, Copy)
        {
            BackupId = manifest.Id,
            Configs = [.. RestoreTarget.Keeping],
        };
        try
        {
            await new TopicRestore(queries, ObjectsOf(queries), options).Run();
            return "";
        }
        catch (MaintenanceException error)
        {
            return error.Cause == StopCause.TopicExists ? "" : error.Message;
        }
    }

    private async EngineTask<string> Judge(ClusterQueries queries)
    {
        await EndTransactions(queries);
        foreach (var saved in _partitions)
        {
            var original = await Read(queries, saved.Name);
            if (FlawOf(saved, original, await Read(queries, new(Copy, saved.Name.Partition))) is { } flaw)
            {
                return flaw;
            }
        }
        return await FlawOfGroups(queries) ?? await FlawOfWrite(queries) ?? "";
    }

    /// <summary>The restored cluster may have deleted or compacted records of the original since.</summary>
    private string? FlawOf(SavedPartition saved, ReadRecords original, ReadRecords copy)
    {
        if ((copy.Start, copy.End) != (saved.Start, saved.End))
        {
            return $"of {saved.Name} alone has the offsets {copy.Start} to {copy.End}, and not {saved.Start} "
                + $"to {saved.End}";
        }
        var lacking = original.Records.Where(it => it.Offset < saved.End).Except(copy.Records);
        var extra = compacted.Contains(saved.Name) ? [] : copy.Records.Except(original.Records)
            .Where(it => it.Offset >= original.Start && it.Offset < original.End);
        return lacking.Select(it => $"of {saved.Name} alone lacks the committed record {it.Offset}")
            .Concat(extra.Select(it => $"of {saved.Name} alone has the uncommitted record {it.Offset}"))
            .FirstOrDefault();
    }

    private async EngineTask<string?> FlawOfGroups(ClusterQueries queries)
    {
        var coordinators = new SavedCoordinators(ObjectsOf(queries), manifest);
        var groups = await new SavedGroups(coordinators, _partitions[0].TopicId, Topic).Read(named: null);
        var saved = groups.Where(static it => !it.IsShare).SelectMany(
            static it => it.Positions, static (of, it) => (of.Id, it.Partition, it.Position.Offset)).ToList();
        var served = new List<(string Id, int Partition, Offset Offset)>();
        var listed = (await queries.Admin.ListGroups(TimeoutMs)).Value ?? [];
        foreach (var id in listed.Select(static it => it.Id).Union(saved.Select(static it => it.Id)))
        {
            var offsets = (await queries.Admin.ListGroupOffsets(id, TimeoutMs)).Offsets;
            served.AddRange(offsets.Where(it => it.Key.Topic == Topic)
                .Select(it => (id, it.Key.Partition, it.Value.Offset)));
        }
        return served.Except(saved).Concat(saved.Where(static it => it.Offset >= Offset.Zero).Except(served))
            .Select(it => $"of {Topic} alone differs in the offset {it.Offset} of group {it.Id}")
            .FirstOrDefault();
    }

    private async EngineTask<string?> FlawOfWrite(ClusterQueries queries)
    {
        var saved = random.Shuffled(_partitions)[0];
        var record = new ProducerRecord(Topic, new byte[1], new byte[1]) { Partition = saved.Name.Partition };
        var result = await new Producer(queries.Client, new()).Send(record);
        return result.Error != ErrorCode.None ? $"takes no record in {saved.Name}: {result.Error}"
            : result.Offset.Value < saved.End ? $"gives out offset {result.Offset} of {saved.Name} again"
            : null;
    }

    private sealed record ReadRecords(long Start, long End, List<(long Offset, ulong Hash)> Records);
}
