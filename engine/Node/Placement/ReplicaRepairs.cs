using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Followers;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire.Messages;

namespace Testbed.Node.Placement;

/// <summary>
/// Repairs the replicas in which a read has met damage, one at a time. The heartbeats name them until then,
/// so that other replicas lead.
/// </summary>
internal sealed class ReplicaRepairs(NodeContext node, Action sendHeartbeat) : ILogDirectoryListener
{
    /// <summary>For this time, readers get an error after which they try again.</summary>
    private const long PatienceMs = 10_000;
    private const long RetryMsMin = 1_000;
    private const long RetryMsMax = 600_000;
    private const long FetchTimeoutMs = 5_000;
    private const int FetchBytes = 1024 * 1024;

    private readonly List<Partition> _damaged = [];
    private readonly DoublingPause _pause = new(RetryMsMin, RetryMsMax);
    private readonly WaitList _news = new(node.Shard);
    private bool _isRunning;

    public void AddTo(BrokerHeartbeatRequest request) => request.DamagedLogs = _damaged.ConvertAll(
        static it => new BrokerHeartbeatRequestDamagedLog
        {
            TopicId = it.TopicId,
            PartitionIndex = it.Name.Partition,
        });

    void ILogDirectoryListener.OnFailed(LogDirectory directory)
    {
    }

    void ILogDirectoryListener.OnDamageFound(TopicPartition name)
    {
        if (node.Find(name.Topic, name.Partition) is not { } partition || _damaged.Contains(partition)
            || PeersOf(partition) is [])
        {
            return;
        }
        _damaged.Add(partition);
        partition.RepairDue = node.Shard.Now.PlusMs(PatienceMs);
        sendHeartbeat();
        _pause.Reset();
        _news.WakeAll();
        if (!_isRunning)
        {
            _isRunning = true;
            _ = Run();
        }
    }

    private static List<Segment> DamagedSegments(Partition partition) =>
        partition is { IsRemoved: false, Log.IsUsable: true }
            ? [.. partition.Log.Store.Segments.Where(static it => it.Damage is not null)]
            : [];

    private List<int> PeersOf(Partition partition) =>
        node.Image.Topic(partition.TopicId)?.Partitions[partition.Name.Partition] is { } image
            ? [.. image.Isr.Union(image.Replicas).Where(id => id != node.Settings.NodeId.Value)]
            : [];

    private async EngineTask Run()
    {
        await node.Shard.Delay(0);    // the reader that has found the damage goes on first
        while (_damaged.Count > 0)
        {
            foreach (var partition in _damaged.ToList())
            {
                await Repair(partition);
            }
            if (_damaged.Count > 0)
            {
                await _news.Wait(node.Shard.Now.PlusMs(_pause.NextMs()));
            }
        }
        _isRunning = false;
    }

    private async EngineTask Repair(Partition partition)
    {
        var log = partition.Log;
        var sources =
            PeersOf(partition).ConvertAll<BatchSource>(peer => from => Fetch(partition, peer, from));
        foreach (var segment in DamagedSegments(partition))
        {
            if (log.IsUsable && !segment.IsRetired)
            {
                await new SegmentRepair(node.Shard, log, segment).Run(sources);
            }
        }
        if (DamagedSegments(partition) is [])
        {
            _damaged.Remove(partition);
            sendHeartbeat();
        }
    }

    /// <summary>
    /// Reads as a consumer, which gets only committed records, and which a follower serves too.
    /// </summary>
    private async EngineTask<ReadOnlyMemory<byte>> Fetch(Partition partition, int peer, Offset from)
    {
        if (node.Image.Broker(new NodeId(peer)) is not { IsFenced: false } broker
            || broker.AddressAt(node.Settings.Security.InterBrokerName) is not { } address)
        {
            return default;
        }
        var wanted = new FetchRequestPartition
        {
            Partition = partition.Name.Partition, FetchOffset = from.Value, PartitionMaxBytes = FetchBytes,
        };
        var connection = new BrokerConnection(node.Shard, address, node.ToBrokers(OwnClients.Repair));
        var outcome = await connection.Send<FetchResponse>(
            new FetchRequest { Topics = [new() { TopicId = partition.TopicId, Partitions = [wanted] }] },
            new RequestOptions(FetchTimeoutMs, ReplicaFetcher.FirstVersionWithTopicIds));
        connection.Close();
        return outcome.Response is { Responses: [{ Partitions: [{ Records.IsNull: false } part] }] }
            ? part.Records.Memory
            : default;
    }
}
