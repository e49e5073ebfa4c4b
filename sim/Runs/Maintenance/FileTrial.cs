using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Oracles;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V15 in a recovered cluster. A broker leads a new topic, which gets records and loses some
/// to DeleteRecords. Then all nodes stop or lose power, and any one file of that broker is harmed. When it
/// leads again, each acknowledged record must be there. A loss needs a lone replica, and a report by health.
/// </summary>
/// <remarks>
/// The file is drawn from those that exist, and mostly from those that the trial has changed. The harm is a
/// reason for other oracles to excuse the disk, but this trial judges all the same. A further round also
/// judges the topics of the earlier ones, because a second harm may undo a repair.
/// </remarks>
internal sealed class FileTrial(MaintenanceStage stage, Cluster cluster, Instant until)
{
    public const string PromiseId = "V15";

    private const int RoundsMax = 6;
    private const int PartitionCount = 6;
    private const int EarlyCount = 3;     // the records of each partition when the older files are copied
    private const int RecordCount = 7;
    private const int DeletedCount = 2;
    private const long RequestMs = 5_000;
    private const long StopMs = 10_000;
    private const long LateMs = 15_000;    // longer than a controller waits for a further replica
    private const long RecoveryMs = 30_000;

    private readonly Prng _random = cluster.World.Stream("file-trial", 0);
    private readonly List<(TopicPartition Name, long End)> _promised = [];
    private readonly bool _hasOneVoter = stage.Stops.Voters().Count <= 1;
    private readonly List<BrokerMachine> _members = [.. stage.Members.Select(cluster.Machine)];
    private readonly TrialClient _client = new(stage, until);
    private string _topic = "";

    private World World => cluster.World;

    private ClientContext Client => stage.Health.Client!;

    private Admin Admin => new(Client.Cluster);

    private TopicImage? Topic => cluster.NewestMetadata.Topic(_topic);

    public void Run(int node)
    {
        for (var (round, isFit) = (0, true); round < RoundsMax && isFit; round++)
        {
            _topic = $"harmed-{round}";
            isFit = RunRound(node);
        }
    }

    /// <summary>Returns whether the cluster is fit for another round.</summary>
    private bool RunRound(int node)
    {
        var machine = cluster.Machine(node);
        var others = _random.Shuffled(cluster.NewestMetadata.Brokers
            .Where(it => it.IsActive && it.Id.Value != node).Select(static it => it.Id.Value));
        int[] replicas = [node, .. others.Take(_random.Chance(1, 2) ? 0 : 2)];
        var assignment = Enumerable.Repeat(replicas, PartitionCount).ToList();
        if (!_client.Do(() => _client.Create(_topic, assignment, minInSync: int.Min(2, replicas.Length)))
            || !_client.Do(() => Write(machine, EarlyCount, DeletedCount - 1)))
        {
            return false;
        }
        var older = Files(machine).ToDictionary(static it => it, static it => it.Bytes!);
        if (!_client.Do(() => Write(machine, RecordCount - EarlyCount, DeletedCount)))
        {
            return false;
        }
        var isPowerCut = _random.Chance(2, 3);
        StopAll(isPowerCut);
        var harm = _random.Chance(1, 3) ? NodeFileHarm.Flip : (NodeFileHarm)_random.Between(0, 4);
        var isLate = _random.Chance(1, 2);
        var isAlone = isPowerCut && (isLate || replicas.Length == 1);
        var file = Choose(
            [.. Files(machine).Where(it => !isPowerCut || !LooksUnfinished(it, harm, isAlone))], older);
        var olderBytes = older.GetValueOrDefault(file, []);
        machine.DiskTroubles++;    // the node may refuse to start
        World.Damage.Add(file.Disk, World.Now, DamageKind.Anything);
        file.Harm(harm, olderBytes, _random);
        StartAll(late: isLate ? replicas[1..] : []);

        // The journal's header cannot vouch for the very last write.
        long end = isAlone && file.Path == SyncJournal.FileName ? RecordCount - 1 : RecordCount;
        var cause = $"{harm} of {file.Path} {(isPowerCut ? "after a power cut" : "after a stop")}";
        _promised.AddRange(
            Enumerable.Range(0, PartitionCount).Select(it => (new TopicPartition(_topic, it), end)));
        Judge(machine, cause);
        return World.Violation is null && _members.TrueForAll(static it => it.Running is not null)
            && IsInSync();
    }

    /// <summary>Leaves out the logs of other topics, whose records this trial does not know.</summary>
    private IEnumerable<NodeFile> Files(BrokerMachine machine) =>
        from file in machine.Node.Disks.SelectMany(NodeFile.AllOn)
        let topic = DiskTree.PartitionOf(DiskTree.ParentOf(file.Path))?.Topic
        where topic is null or MetadataQuorum.Topic || topic == _topic
        select file;

    /// <summary>Whether a power cut could leave the file like that, and no other copy is at hand.</summary>
    private bool LooksUnfinished(NodeFile file, NodeFileHarm harm, bool isAlone) =>
        file.Path == SyncJournal.FileName
            ? isAlone && harm == NodeFileHarm.Older
            : file.Path.EndsWith(LogFileNames.SegmentSuffix, StringComparison.Ordinal)
                && (DiskTree.ParentOf(file.Path) == MetadataQuorum.Directory
                    ? _hasOneVoter
                    : isAlone);

    private NodeFile Choose(List<NodeFile> files, Dictionary<NodeFile, byte[]> older)
    {
        var changed = files.FindAll(it => !it.Bytes.AsSpan().SequenceEqual(older.GetValueOrDefault(it, [])));
        var pool = changed is [] || _random.Chance(1, 4) ? files : changed;
        var kind = _random.Shuffled(pool.Select(static it => it.Kind).Distinct())[0];
        return _random.Shuffled(pool.Where(it => it.Kind == kind))[0];
    }

    /// <summary>One request writes to all partitions, so that their syncs use the journal.</summary>
    private async EngineTask<bool> Write(BrokerMachine leader, int count, int deletedEnd)
    {
        var (indexes, isDone) = (Enumerable.Range(0, PartitionCount), true);
        for (var written = 0; written < count && isDone; written++)
        {
            isDone = await TrialWrites.Send(Client, Topic!, leader.Node.Id, indexes, RequestMs);
            foreach (var index in written == 0 && isDone ? indexes : [])
            {
                var deleted = await Admin.DeleteRecords(new(_topic, index), deletedEnd, RequestMs);
                isDone &= deleted.Begin.Value == deletedEnd;
            }
        }
        return isDone;
    }

    private void StopAll(bool isPowerCut)
    {
        if (!isPowerCut)
        {
            _members.ForEach(static it => it.BeginStop());
            World.RunUntil(Instant.Min(World.Now.PlusMs(StopMs), until));
        }
        foreach (var machine in _members.Where(static it => it.Node.Shard is not null))
        {
            cluster.Crash(machine.Node, isPowerCut ? CrashKind.PowerCut : CrashKind.Process);
        }
    }

    private void StartAll(int[] late)
    {
        _members.Select(static it => it.Node.Id).Where(id => !late.Contains(id.Value)).ToList()
            .ForEach(World.Restart);
        World.RunUntil(Instant.Min(World.Now.PlusMs(late is [] ? 1 : LateMs), until));
        Array.ForEach(late, id => World.Restart(new NodeId(id)));
        stage.OnDisturbed();
    }

    private void Judge(BrokerMachine harmed, string cause)
    {
        World.RunWhile(() => !IsInSync(), Instant.Min(World.Now.PlusMs(RecoveryMs), until));
        _client.Do(ElectHarmed);
        var (problem, isWhole) = ((string?)null, true);
        foreach (var (name, end) in _promised)
        {
            var log = LeaderOf(name)?.Log;
            var image = cluster.NewestMetadata.Topic(name.Topic)?.Partitions[name.Partition];
            isWhole &= log?.EndOffset.Value >= end;
            if (log?.StartOffset.Value > DeletedCount
                || (log?.EndOffset.Value < end && image is not { Replicas: [_], Loss: not null }))
            {
                problem ??= $"{name} has the offsets {log.StartOffset} to {log.EndOffset} in place of "
                    + $"{DeletedCount} to {end}";
            }
        }
        problem ??= !isWhole && _client.Do(IsHealthy) ? "records are missing, and health passes" : null;
        if (until == Instant.Never)
        {
            World.Promises.Count(PromiseId);
            World.Trace.Mark(harmed.Node.Id, isWhole ? "harmed-file-survived" : "harmed-file-reported");
            if (problem is not null)
            {
                World.Fail(new(PromiseId, $"{cause}: {problem}"), harmed.Node.Id);
            }
        }
    }

    /// <summary>Returns null unless the newest leader runs, knows that it leads, and has its log.</summary>
    private Partition? LeaderOf(TopicPartition name) =>
        cluster.NewestMetadata.Topic(name.Topic)?.Partitions[name.Partition] is { Leader.Value: >= 0 } image
        && cluster.Machine(image.Leader.Value).Running?.Partitions.Find(name.Topic, name.Partition)
            is { IsLeader: true, Log.IsOffline: false } leader && leader.Epoch == image.LeaderEpoch
            ? leader
            : null;

    private bool IsInSync() => _promised.TrueForAll(it =>
        LeaderOf(it.Name)?.Leading!.Assignment is { } led && led.Isr.Count == led.Replicas.Count);

    private async EngineTask<bool> ElectHarmed()
    {
        var all = _promised.ConvertAll(static it => it.Name);
        await Admin.Partitions.ElectLeaders(LeaderElectionType.Preferred, all, RequestMs);
        await Client.Shard.Delay(1_000);
        return true;
    }

    private async EngineTask<bool> IsHealthy() =>
        (await new HealthFilter([], []).Check(new ClusterQueries(Client.Cluster), isLast: true))
            .Problems is [];
}
