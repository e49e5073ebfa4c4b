using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// A cluster whose node 1 leads a topic with several segments, deleted records, and records that only the
/// journal has synced. A test stops it, harms a file of that node, and starts it again.
/// </summary>
internal sealed class BusyCluster
{
    public const string Topic = "t";
    public const int DeletedCount = 2;
    public const int RecordCount = 12;

    private const int PartitionCount = 4;

    public BusyCluster(int nodeCount)
    {
        Bench = new(seed: 1, nodeCount, settings: ["replica.high.watermark.checkpoint.interval.ms=500"]);
        IReadOnlyList<int> replicas = [.. Enumerable.Range(1, nodeCount)];
        var topic = new NewTopic(Topic)
        {
            Assignment = [.. Enumerable.Repeat(replicas, PartitionCount)],
            Configs = [new("segment.ms", "3000")],
        };
        Bench.Run(() => Bench.Admin.CreateTopics([topic], 5_000));
        Bench.World.RunForMs(1_000);
        Write(RecordCount / 3);
        Bench.DeleteBelow(Harmed, First, DeletedCount - 1);
        Bench.World.RunForMs(4_000);
        Write(RecordCount / 3);
        OlderFiles = NodeFile.AllOn(Disk).ToDictionary(static it => it.Path, static it => it.Bytes!);
        Bench.DeleteBelow(Harmed, First, DeletedCount);
        Write(RecordCount / 3);
    }

    public static NodeId Harmed => new(1);

    public static TopicPartition First => new(Topic, 0);

    public ClusterBench Bench { get; }

    public SimDisk Disk => Bench.World.Node(Harmed).Disks[0];

    /// <summary>The files of the harmed node as they were before the last writes.</summary>
    public Dictionary<string, byte[]> OlderFiles { get; }

    /// <summary>After a power cut, the segments have only what was synced in them.</summary>
    public void Stop(bool isPowerCut)
    {
        if (!isPowerCut)
        {
            Bench.Ids.ToList().ForEach(Bench.Stop);
            Bench.World.RunForMs(40_000);
        }
        foreach (var id in Bench.Ids)
        {
            var disk = Bench.World.Node(id).Disks[0];
            var synced = disk.FilePaths()
                .Where(static path => path.EndsWith(LogFileNames.SegmentSuffix, StringComparison.Ordinal))
                .Select(path => (Path: path, Bytes: disk.Contents(path)![..(int)disk.DurableLength(path)]))
                .ToList();
            Bench.Crash(id, isPowerCut ? CrashKind.PowerCut : CrashKind.Process);
            synced.ForEach(segment => disk.Tamper(segment.Path, segment.Bytes));
        }
    }

    /// <summary>Replaces a file, or deletes it if the bytes are null.</summary>
    public void Harm(string path, byte[]? bytes)
    {
        Bench.World.Damage.Add(Disk, Bench.World.Now);
        Disk.Tamper(path, bytes);
    }

    /// <summary>Starts the nodes one by one, and then lets the harmed one lead if it can.</summary>
    public void Start()
    {
        Bench.Refusals = [];
        foreach (var id in Bench.Ids)
        {
            Bench.World.Restart(id);
            Bench.World.RunForMs(15_000);
        }
        if (Bench.Ids.Count > 1 && Bench.IsBooted(Harmed))
        {
            var client = Bench.Connect(Harmed, ClusterBench.BrokerPort);
            for (var index = 0; index < PartitionCount; index++)
            {
                Bench.ElectPreferred(client, new(Topic, index));
            }
            Bench.World.RunForMs(3_000);
        }
        Assert.Null(Bench.World.Violation);
    }

    /// <summary>Describes each replica of these nodes that has other offsets than it should.</summary>
    public List<string> Differences(IEnumerable<NodeId> nodes) =>
    [
        .. from id in nodes
           from index in Enumerable.Range(0, PartitionCount)
           let log = Bench.IsBooted(id) ? Bench.Node(id).Partitions.Find(Topic, index)?.Log : null
           where log is not { IsOffline: false, EndOffset.Value: RecordCount }
               || log.StartOffset.Value != (index == 0 ? DeletedCount : 0)
           select $"node {id} has {log?.StartOffset} to {log?.EndOffset} of {index} {log?.OfflineReason}",
    ];

    /// <summary>Each round gives all partitions one record, so that they share a sync.</summary>
    private void Write(int roundCount)
    {
        var producer = new Producer(Bench.Cluster, new ProducerOptions { LingerMs = 5 });
        Bench.Run(() => producer.Prepare(Topic, Bench.World.Now.PlusMs(10_000)));
        for (var round = 0; round < roundCount; round++)
        {
            var told = new ToldResults();
            Bench.Do(() =>
            {
                for (var index = 0; index < PartitionCount; index++)
                {
                    var record = new ProducerRecord(Topic, null, new byte[100]) { Partition = index };
                    producer.Send(record, told, index);
                }
            });
            Bench.Until(() => told.Results.Count == PartitionCount);
            Assert.All(told.Results, static result => Assert.True(result.IsStored));
        }
    }
}
