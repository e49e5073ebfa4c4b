using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Backups;
using Testbed.Net;
using Testbed.Node;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Shares;
using Testbed.Operations.Cluster;

namespace Testbed.Server.Monitoring;

/// <summary>
/// The instruments of a node. Gauges come from one <see cref="NodeReading"/> for each collection. With
/// underscores for the dots, a name is that of Kafka's JMX exporter if the meaning is the same.
/// </summary>
internal sealed class NodeMeters
{
    public const string Name = "Testbed";

    private const string Replicas = "kafka.server.replicamanager.";
    private const string Controller = "kafka.controller.kafkacontroller.";
    private const long ReadingKeptMs = 1_000;

    private readonly NodeMonitor _monitor;
    private readonly MemoryBudget _memory = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
    private volatile NodeReading? _reading;
    private volatile Dictionary<string, long> _io = [];
    private long _readAtMs;

    public NodeMeters(NodeMonitor monitor)
    {
        _monitor = monitor;
        monitor.Traffic.AddTo(Meter);
        AddBroker();
        AddGroups();
        AddPartitions();
        AddController();
        AddMachine();
        ShardMeters.Add(Meter, monitor);
    }

    public Meter Meter { get; } = new(Name);

    public static Measurement<long> Of(long value, params ReadOnlySpan<(string Name, object Value)> labels)
    {
        var tags = new KeyValuePair<string, object?>[labels.Length];
        for (var i = 0; i < labels.Length; i++)
        {
            tags[i] = new(labels[i].Name, labels[i].Value);
        }
        return new(value, tags);
    }

    /// <summary>Reads the node for the next collection. Returns false if it does not respond.</summary>
    public async Task<bool> Refresh()
    {
        var reading = await _monitor.Read(isComplete: true);
        _io = ProcessIo.Read();
        (_reading, _readAtMs) = (reading, Environment.TickCount64);
        if (reading is not null)
        {
            _monitor.Traffic.ForgetDeletedTopics(reading.Status.Image);
        }
        return reading is not null;
    }

    private void AddBroker()
    {
        Gauge("testbed.ready", "1 if /health/ready succeeds.", static it => it.NotReady is null ? 1 : 0);
        Gauge("testbed.connections", "Open connections.", static it => it.Status.ConnectionCount);
        Gauge("testbed.metadata.lag", "Unapplied metadata records.", static it => it.Status.MetadataLag);
        Gauge("testbed.backup.age.seconds", "The age of the cluster's last whole backup.", static it =>
            BackupAge.Of(LastBackup.TimeMsOf(it.Status.Image))?.AgeSeconds);
        Gauges("testbed.problem", "The number of problems of one kind.", static it =>
            NodeReading.ProblemKinds.Select(kind =>
                Of(it.Findings.Where(one => one.Kind == kind).Sum(static one => one.Count), ("kind", kind))));
        Gauges("testbed.trouble", "The problems of one replica, directory or keystore.", static it =>
            it.Status.Troubles.CountBy(static one => (one.Kind, one.Subject))
                .Select(static one => Of(one.Value, ("kind", one.Key.Kind), ("subject", one.Key.Subject))));
        Count("partitioncount", "Replicas on this broker.", static _ => true);
        Count("leadercount", "Partitions that this broker leads.", static it => it.IsLeader);
        Gauge(Replicas + "offlinereplicacount", "Replicas that are offline or not open.", static it =>
            it.Status.Troubles.Count(static one => one.Kind == NodeTrouble.ReplicaOffline));
        Count("underminisrpartitioncount", "Led partitions that refuse acks=all.", static it =>
            it.IsUnderMinIsr);
        Gauge(Replicas + "underreplicatedpartitions", "Led partitions with a shrunk ISR.", static it =>
            it.Own.UnderReplicated.Count);
        Gauge("testbed.follower.lag.max", "The most records that a follower lacks.", static it =>
            it.Status.Replicas.Max(static one => (long?)one.FollowerLag) ?? 0);

        void Count(string name, string text, Func<ReplicaStatus, bool> counts) =>
            Gauge(Replicas + name, text, it => it.Status.Replicas.Count(counts));
    }

    private void AddGroups()
    {
        Gauges("testbed.streams.group.epoch", "The epoch of a streams group.", static it =>
            from one in it.Status.Groups
            where one.StreamsEpoch is not null
            select Of(one.StreamsEpoch!.Value, ("group", one.Id)));
        Gauges("testbed.streams.groups", "Streams groups that this broker coordinates.", static it =>
            it.Status.Groups.Where(static one => one.StreamsEpoch is not null)
                .CountBy(static one => one.State)
                .Select(static one => Of(one.Value, ("state", one.Key))));
        Gauges("testbed.groups", "Groups that this broker coordinates.", static it =>
            it.Status.Groups.CountBy(static one => one.State)
                .Select(static one => Of(one.Value, ("state", one.Key))));
        const string Coordinator = "kafka.server.group.coordinator.metrics.";
        Gauges(Coordinator + "group.count", "Groups by protocol.", static it =>
            it.Status.Groups.CountBy(static one => one.Protocol)
                .Select(static one => Of(one.Value, ("protocol", one.Key))));
        Gauges(Coordinator + "classic.group.count", "Classic groups by state.", static it =>
            it.Status.Groups.Where(static one => one.Protocol == "classic")
                .CountBy(static one => one.State)
                .Select(static one => Of(one.Value, ("state", one.Key))));
        Gauge(Coordinator + "offset.count", "The committed offsets of all groups.", static it =>
            it.Status.Groups.Sum(static one => (long)one.Offsets.Count));
        Gauge("testbed.groups.unlisted", "Groups whose offsets have no series, for lack of memory.", it =>
            it.Status.Groups.Count - ListedGroups.Of(it.Status.Groups, _memory).Count());
        Gauges("kafka.consumergroup.current.offset", "The committed offset of a group.", it =>
            from one in ListedGroups.Of(it.Status.Groups, _memory)
            from committed in one.Offsets
            select Of(
                committed.Offset.Value,
                ("consumergroup", one.Id),
                ("topic", committed.Partition.Topic),
                ("partition", committed.Partition.Partition)));
        Gauge("testbed.share.sessions", "Open share sessions.", static it => it.Status.ShareSessionCount);
        Gauges("testbed.share.dead.letters.waiting", "Records that wait for a dead-letter topic.",
            static it => it.Status.WaitingLetters.Select(static one => Of(one.Count, ("group", one.Group))));
        OfShares("start.offset", "The start offset of a share partition.", static it => it.StartOffset);
        OfShares("complete.records", "Complete records from a share partition's start offset on.",
            static it => int.Max(0, it.CompleteCount));

        void OfShares(string name, string text, Func<ShareState, long> read) =>
            Gauges("testbed.share." + name, text, it =>
                from one in it.Status.Shares
                let topic = it.Status.Image.Topic(one.Key.Topic)?.Name
                where topic is not null && one.State.StartOffset >= 0
                select Of(
                    read(one.State),
                    ("group", one.Key.Group),
                    ("topic", topic),
                    ("partition", one.Key.Partition)));
    }

    private void AddPartitions()
    {
        Each("kafka.log.log.size", "Bytes of a replica.", static it => it.SizeBytes);
        Each("kafka.log.log.logstartoffset", "A replica's log start offset.", static it => it.Start.Value);
        Each("kafka.log.log.logendoffset", "A replica's log end offset.", static it => it.End.Value);
        Each("kafka.topic.partition.current.offset", "The high watermark of a led partition.", static it =>
            it.IsLeader ? it.HighWatermark.Value : null);
        Each("testbed.remote.size.bytes", "Bytes in the object store.", static it => it.RemoteBytes);
        Each("testbed.remote.upload.lag", "Offsets that are not uploaded yet.", static it => it.UploadLag);
        Gauge("testbed.transaction.lag.max", "The most records that a transaction hides.", static it =>
            it.Status.Replicas.Max(static one => (long?)(one.HighWatermark - one.LastStableOffset)) ?? 0);

        void Each(string name, string text, Func<ReplicaStatus, long?> read) => Gauges(name, text, it =>
            from one in it.Status.Replicas
            let value = read(one)
            where value is not null
            select Of(value.Value, ("topic", one.Partition.Topic), ("partition", one.Partition.Partition)));
    }

    /// <summary>Only the active controller reports these, so that their sum is the cluster's value.</summary>
    private void AddController()
    {
        Gauge("kafka.server.raft.metrics.current.epoch", "The quorum's epoch.", static it =>
            it.Status.QuorumEpoch.Value);
        Active("activecontrollercount", "1 on the active controller.", static _ => 1);
        Active("activebrokercount", "Unfenced brokers.", static it => it.Status.Image.LiveBrokers.Count());
        Active("fencedbrokercount", "Fenced brokers.", static it =>
            it.Status.Image.Brokers.Count(static one => one.IsFenced));
        Active("globaltopiccount", "Topics.", static it => it.Status.Image.Topics.Count());
        Count("globalpartitioncount", "Partitions.", static _ => true);
        Count("offlinepartitionscount", "Leaderless partitions.", static it => it.Leader == NodeId.None);
        Count("preferredreplicaimbalancecount", "Partitions not led by their first replica.", static it =>
            it.Leader.Value != it.Replicas[0]);

        void Active(string name, string text, Func<NodeReading, long> read) =>
            Gauge(Controller + name, text, it => it.Status.Controller == it.Status.Id ? read(it) : 0);

        void Count(string name, string text, Func<PartitionImage, bool> counts) =>
            Active(name, text, it => it.Partitions.Count(counts));
    }

    private void AddMachine()
    {
        Gauge("kafka.log.logmanager.offlinelogdirectorycount", "Failed log directories.", static it =>
            it.Disks.Count(static one => one.OfflineReason is not null));
        Disks("testbed.disk.total.bytes", "The size of a log directory's disk.", static it => it.TotalBytes);
        Disks("testbed.disk.usable.bytes", "Free space on that disk.", static it => it.UsableBytes);
        Meter.CreateObservableCounter(
            "testbed.repairs",
            () => from directory in Current()?.Status.Directories ?? []
                from kind in RepairKinds.All
                let count = directory.Repairs.FirstOrDefault(it => it.Key == kind).Value
                select Of(count, ("directory", directory.Path), ("kind", kind)),
            description: "Repairs in a log directory since it was formatted.");
        Gauge("process.resident.memory.bytes", "Resident memory.", static _ => Environment.WorkingSet);
        Gauge("process.open.fds", "Open file descriptors.", static _ => ProcessDescriptors.Count());
        Gauge("process.max.fds", "The limit of file descriptors.", static _ => ProcessDescriptors.Max);
        Meter.CreateObservableCounter(
            "process.cpu.seconds",
            static () => Environment.CpuUsage.TotalTime.TotalSeconds,
            description: "Processor time.");
        foreach (var name in ProcessIo.Names)
        {
            var text = $"The count {name} in {ProcessIo.Path}.";
            Gauge($"kafka.server.kafkaserver.linux.disk.{name}", text, _ =>
                _io.TryGetValue(name, out var count) ? count : null);
        }

        void Disks(string name, string text, Func<DiskReading, long?> read) => Gauges(name, text, it =>
            from one in it.Disks
            where read(one) is not null
            select Of(read(one)!.Value, ("directory", one.Path)));
    }

    private void Gauge(string name, string text, Func<NodeReading, long?> read) =>
        Gauges(name, text, it => read(it) is { } value ? [new(value)] : []);

    private void Gauges(string name, string text, Func<NodeReading, IEnumerable<Measurement<long>>> read) =>
        Meter.CreateObservableGauge(name, () => Current() is { } it ? read(it) : [], description: text);

    /// <summary>Blocks for a new reading if the last is old, because collection is synchronous.</summary>
    private NodeReading? Current()
    {
        if (Environment.TickCount64 - _readAtMs > ReadingKeptMs)
        {
            Task.WaitAny(Refresh());
        }
        return _reading;
    }
}
