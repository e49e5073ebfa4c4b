using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Health;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V12 in a recovered cluster. One batch is damaged on all replicas but one, or is changed on
/// one replica so that its checksum still fits. `testbed scrub` must then find that, and have it repaired.
/// </summary>
internal sealed class RepairTrial(Cluster cluster, ClientContext client, Instant until)
{
    public const string PromiseId = "V12";

    private readonly Prng _random = cluster.World.Stream("repair-trial", 0);

    private StoredBatches Files => new(cluster, _random);

    private World World => cluster.World;

    /// <summary>Returns false if the damage stays, because the partition has no other replica.</summary>
    public bool Run(int node)
    {
        var replicas = (cluster.Machine(node).Running?.Partitions.All ?? []).Where(IsQuiet).ToList();
        if (_random.Shuffled(replicas)
            .FirstOrDefault(it => Files.Batches(node, it.Name) is [_, ..]) is not { } replica)
        {
            return true;
        }
        var (name, batch) = (replica.Name, _random.Shuffled(Files.Batches(node, replica.Name))[0]);
        var others = _random.Shuffled(ImageOf(replica)!.Replicas.Where(id => id != node)).ToList();
        var isForged = others.Count > 1 && MayBeCopiedAgain(replica)
            && batch.Header is { HasAppendTime: false, RecordsCount: > 0 }
            && !replica.Log.Settings.IsCompacted
            && _random.Chance(1, 3);
        var place = _random.Below(batch.Header.SizeBytes);
        Files.Spoil(batch, isForged ? StoredBatches.Forged(batch) : Files.Flipped(batch, place));
        foreach (var other in isForged || replica.Log.Settings.IsCompacted ? [] : others.Skip(1))
        {
            foreach (var twin in Files.Batches(other, name).Where(it => it.Header == batch.Header))
            {
                Files.Spoil(twin, Files.Flipped(
                    twin, _random.Between(BatchHeader.CrcStart, twin.Header.SizeBytes - 1)));
            }
        }
        var (scrubs, countBefore) = (new TrialScrubs(World, client, until), RepairCount());
        var reports = scrubs.Run(name.Topic, node).Concat(scrubs.Run(name.Topic, broker: null)).ToList();
        if (until == Instant.Never)
        {
            Judge(replica, batch, reports, isAlone: others is [], isCounted: RepairCount() > countBefore);
        }
        return others is not [] || !IsLive(batch, name);
    }

    private void Judge(
        Partition replica, StoredPlace batch, List<ScrubReport> reports, bool isAlone, bool isCounted)
    {
        World.Promises.Count(PromiseId);
        var (name, node) = (replica.Name, batch.Disk.Node);
        var holders = ImageOf(replica)?.Replicas ?? [];
        var sum = new StoredSum();
        var isWrong = holders.Any(id => Files.Batches(id, name) is var stored
            && (stored.Exists(it => sum.Of(it.File, it.Position, it.Header) != it.Header.Crc)
                || (!replica.Log.Settings.IsCompacted && LogOf(id, name)?.StartOffset <= batch.Header.Base
                    && !stored.Exists(it => it.Header == batch.Header))));
        var problem = isAlone
            ? IsLive(batch, name) && !reports.Exists(it => it.Partition == name && !it.IsRepaired)
                ? "a scrub does not report it"
                : null
            : isWrong ? "it is not repaired"
            : IsLive(batch, name) && !isCounted ? "its repair is not counted"
            : null;
        if (problem is not null)
        {
            var told = string.Join("; ", reports.Select(static it => it.Words));
            World.Fail(new(
                PromiseId, $"offset {batch.Header.Base} of {name} is damaged, and {problem} ({told})"), node);
        }
        World.Trace.Mark(node, isAlone ? "damage-reported" : "damage-repaired");
    }

    private long RepairCount() => cluster.Machines.SelectMany(static it => it.Running?.Directories ?? [])
        .Sum(static it => it.Repairs.Counts.Sum(static kind => kind.Value));

    private bool IsLive(StoredPlace batch, TopicPartition name) =>
        batch.Disk.Tree.Find(batch.Path) == batch.File
        && LogOf(batch.Disk.Node.Value, name)?.StartOffset <= batch.Header.Base;

    private PartitionLog? LogOf(int node, TopicPartition name) =>
        cluster.Machine(node).Running?.Partitions.Find(name.Topic, name.Partition)?.Log;

    private PartitionImage? ImageOf(Partition replica) =>
        cluster.NewestMetadata.Topic(replica.TopicId)?.Partitions[replica.Name.Partition];

    /// <summary>
    /// A compacted replica may need a new copy, for which the ISR must be able to spare it.
    /// </summary>
    private bool IsQuiet(Partition replica) => replica.Log.IsUsable
        && ImageOf(replica) is { Loss: null } image && image.Isr.Count == image.Replicas.Count
        && (!replica.Log.Settings.IsCompacted || image.Isr.Count == 1 || MayBeCopiedAgain(replica));

    /// <summary>Whether the ISR can spare the replica, and another one may lead.</summary>
    private bool MayBeCopiedAgain(Partition replica) =>
        ImageOf(replica)!.Isr is var inSync && inSync.Count > replica.Settings.MinInSyncReplicas
        && !inSync.Any(id => cluster.Machine(id).Setting("leadership.cordoned") == "true")
        && !cluster.Plan.Clients.OfType<ReconfigurerPlan>().Any();
}
