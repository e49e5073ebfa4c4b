using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Procedures;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Sim.Clusters;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V16 in a recovered cluster. An unclean election makes the former leader of a new topic
/// truncate acknowledged records. It must keep exactly their bytes in a file, and report that.
/// </summary>
internal sealed class TruncationTrial(MaintenanceStage stage, Cluster cluster, Instant until)
{
    public const string PromiseId = "V16";

    private const long RequestMs = 5_000;
    private const long StepMs = 30_000;

    private static readonly TopicPartition Name = new("truncated", 0);

    private readonly TrialClient _client = new(stage, until);

    private World World => cluster.World;

    public void Run(int former)
    {
        var others = cluster.NewestMetadata.Brokers.Where(it => it.IsActive && it.Id.Value != former)
            .Select(static it => it.Id.Value).Where(stage.CanSpare);
        if (!stage.CanSpare(former) || others.ToList() is not [var elected, ..]
            || !_client.Do(() => _client.Create(
                Name.Topic, [[former, elected]], minInSync: 1, isUnclean: true))
            || !Write(former))
        {
            return;
        }
        var sharedBytes = Files(former, LogFileNames.SegmentSuffix).Length;
        stage.Machines.Kill(elected);
        var isAlone = Await(() => IsLedAlone(former)) && Write(former) && Write(former);
        var owed = Files(former, LogFileNames.SegmentSuffix)[sharedBytes..];
        stage.Machines.Kill(former);
        stage.Machines.Begin(NodeAction.Start, elected, stage.OnDisturbed);
        var isReplaced = Await(() => IsLedAlone(elected));
        stage.Machines.Begin(NodeAction.Start, former, stage.OnDisturbed);
        if (Await(() => Led(elected)?.Isr.Count == 2 || Led(former)?.Isr.Count == 2) && isAlone && isReplaced
            && !cluster.Machine(former).LacksSpace)
        {
            Judge(former, owed);
        }
    }

    private void Judge(int former, byte[] owed)
    {
        World.Promises.Count(PromiseId);
        var kept = Files(former, DroppedRecords.Suffix);
        var troubles = cluster.Machine(former).Running!.Describe(isComplete: false).Troubles;
        var problem = !kept.SequenceEqual(owed) ? $"keeps {kept.Length} bytes in place of their {owed.Length}"
            : troubles.All(static it => it.Kind != NodeTrouble.RecordsTruncated) ? "does not report that"
            : null;
        if (problem is not null)
        {
            var words = $"the broker has truncated acknowledged records of {Name}, and {problem}";
            World.Fail(new(PromiseId, words), new NodeId(former));
        }
    }

    private Assignment? Led(int node) =>
        cluster.Machine(node).Running?.Partitions.Find(Name.Topic, Name.Partition)?.Leading?.Assignment;

    private bool IsLedAlone(int node) => Led(node)?.Isr.Count == 1;

    private bool Write(int leader) => _client.Do(() => TrialWrites.Send(
        stage.Health.Client!, cluster.NewestMetadata.Topic(Name.Topic)!, new(leader), [0], RequestMs));

    /// <summary>Returns the bytes of the replica's files with this suffix, one after the other.</summary>
    private byte[] Files(int node, string suffix) =>
    [
        .. from disk in cluster.Machine(node).Node.Disks
           from path in disk.FilePaths()
           where DiskTree.ParentOf(path) == $"{Name}" && path.EndsWith(suffix, StringComparison.Ordinal)
           from one in disk.Contents(path)!
           select one,
    ];

    private bool Await(Func<bool> isSo) =>
        World.RunWhile(() => !isSo(), Instant.Min(World.Now.PlusMs(StepMs), until))
        && World.Violation is null;
}
