using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Followers;

/// <summary>
/// Sends ISR changes of the partitions that this broker leads to the controller (AlterPartition, KIP-497).
/// Changes are batched, with one request in flight. A timer checks all partitions, because a follower that
/// stops fetching causes no event. High watermarks are also recomputed when the active brokers change. A
/// leader may be waiting for a replica that is about to join the ISR.
/// </summary>
internal sealed class IsrReports(NodeContext node, ControllerLink controller)
    : IIsrKeeper, IMetadataWatcher, IWork
{
    private const long TimeoutMs = 2_000;
    private const long RetryMs = 50;

    private readonly SortedSet<(Uuid Topic, int Index)> _due = [];
    private List<(NodeId Broker, long Epoch)> _active = [];
    private bool _isAsking;

    public void Start()
    {
        node.Self.IsrKeeper = this;
        node.Metadata.Watch(this);
        Arm();
    }

    public void OnOutOfSyncFetch(Partition partition)
    {
        _due.Add((partition.TopicId, partition.Name.Partition));
        Ask();
    }

    void IMetadataWatcher.OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        var active = node.Image.Brokers.Where(static broker => broker.IsActive)
            .Select(static broker => (broker.Id, broker.Epoch)).ToList();
        if (!active.SequenceEqual(_active))
        {
            _active = active;
            foreach (var partition in node.Partitions.All)
            {
                partition.OnReplicasChanged();
            }
        }
    }

    /// <summary>Checks for lagging followers. Runs twice per replica.lag.time.max.ms.</summary>
    void IWork.Run(long token)
    {
        CheckAll();
        Arm();
    }

    public void CheckAll()
    {
        foreach (var partition in node.Partitions.All.Where(static partition => partition.IsLeader))
        {
            partition.OnReplicasChanged();
            _due.Add((partition.TopicId, partition.Name.Partition));
        }
        Ask();
    }

    private void Arm() => node.Shard.SetTimer(
        node.Shard.Now.PlusMs(long.Max(1, node.Self.LagMaxMs / 2)), this, 0);

    private void Ask()
    {
        if (!_isAsking)
        {
            _isAsking = true;
            _ = AskForAll();
        }
    }

    private async EngineTask AskForAll()
    {
        while (_due.Count > 0)
        {
            var changes = TakeProposals();
            while (changes.Count > 0)
            {
                var request = Write(changes);
                var response = await controller.Ask<AlterPartitionResponse>(request, TimeoutMs);
                // A change without a response may still have been applied. Retry the same change until a
                // response or the metadata shows the result.
                changes = [.. changes.Where(change => !IsSettled(change, ResultFor(change, response)))];
                if (changes.Count > 0)
                {
                    await node.Shard.Delay(RetryMs);
                }
            }
        }
        _isAsking = false;
    }

    private List<IsrProposal> TakeProposals()
    {
        var changes = new List<IsrProposal>();
        foreach (var (topic, index) in _due)
        {
            if (node.Partitions.Find(topic, index) is { } partition && partition.ProposeIsr() is { } isr)
            {
                var leading = partition.Leading!;
                node.Shard.Trace.Emit(new IsrChangeRequested(
                    partition.Name, partition.Epoch, string.Join(",", isr)));
                changes.Add(new IsrProposal(
                    partition,
                    leading,
                    leading.Assignment,
                    [.. isr.Select(broker => (broker, leading.EpochOf(broker) ?? EpochOf(broker)))]));
            }
        }
        _due.Clear();
        return changes;
    }

    private AlterPartitionRequest Write(List<IsrProposal> changes)
    {
        var self = node.Settings.NodeId;
        var request = new AlterPartitionRequest { BrokerId = self.Value, BrokerEpoch = EpochOf(self.Value) };
        foreach (var topic in changes.GroupBy(static change => change.Partition.TopicId))
        {
            request.Topics.Add(new AlterPartitionRequestTopicData
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(Write)],
            });
        }
        return request;
    }

    private AlterPartitionRequestPartitionData Write(IsrProposal proposal) => new()
    {
        PartitionIndex = proposal.Partition.Name.Partition,
        LeaderEpoch = proposal.From.LeaderEpoch.Value,
        PartitionEpoch = proposal.From.PartitionEpoch,
        NewIsrWithEpochs =
        [
            .. proposal.Isr.Select(static one => new AlterPartitionRequestBrokerState
            {
                BrokerId = one.Broker,
                BrokerEpoch = one.Epoch,
            }),
        ],
    };

    private long EpochOf(int broker) => node.Image.Broker(new NodeId(broker))?.Epoch ?? -1;

    private static AlterPartitionResponsePartitionData? ResultFor(
        IsrProposal change, AlterPartitionResponse? response) =>
        response?.Topics
            .Find(topic => topic.TopicId == change.Partition.TopicId)?.Partitions
            .Find(one => one.PartitionIndex == change.Partition.Name.Partition);

    /// <summary>
    /// Applies the controller's response for one partition. Returns false if a retry is needed.
    /// </summary>
    private bool IsSettled(IsrProposal change, AlterPartitionResponsePartitionData? result)
    {
        if (result is { ErrorCode: not ErrorCode.None })
        {
            node.Shard.Trace.Emit(new IsrChangeRefused(
                change.Partition.Name, change.From.LeaderEpoch, result.ErrorCode));
        }
        if (!change.IsCurrent)
        {
            if (result is { ErrorCode: ErrorCode.None } && change.Partition.Leading != change.Leading)
            {
                node.Shard.Trace.Mark("isr-response-of-old-leadership");
            }
            return true;
        }
        switch (result?.ErrorCode)
        {
            case null or ErrorCode.NotController:
                return false;
            case ErrorCode.None when result.LeaderEpoch != change.From.LeaderEpoch.Value:
                return true;    // the change completed a reassignment; metadata brings the new epoch
            case ErrorCode.None when result.PartitionEpoch > change.From.PartitionEpoch:
                change.Partition.Lead(
                    change.From with { PartitionEpoch = result.PartitionEpoch, Isr = result.Isr });
                return true;
            case ErrorCode.None
                or ErrorCode.IneligibleReplica
                or ErrorCode.OperationNotAttempted
                or ErrorCode.InvalidRequest:
                change.Leading.Withdraw();
                return true;
            default:
                return true;    // this leader's state is stale; a metadata update will correct it
        }
    }
}

/// <summary>An ISR change that a leader has proposed to the controller.</summary>
/// <param name="Partition">The partition whose ISR should change.</param>
/// <param name="Leading">The leader state that made the proposal.</param>
/// <param name="From">The partition state that the proposal is based on.</param>
/// <param name="Isr">
/// The proposed members, each with the broker epoch in which it caught up. The controller needs the epoch
/// because a broker may restart with fewer records before the request arrives (KIP-903).
/// </param>
internal sealed record IsrProposal(
    Partition Partition, LeaderCore Leading, Assignment From, IReadOnlyList<(int Broker, long Epoch)> Isr)
{
    /// <summary>False once the proposal is decided or withdrawn, or the leadership has changed.</summary>
    public bool IsCurrent => Partition.Leading == Leading
        && Leading.Assignment.PartitionEpoch == From.PartitionEpoch
        && Leading.Proposed is not null;
}
