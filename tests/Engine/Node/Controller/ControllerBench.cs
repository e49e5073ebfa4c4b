using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// A controller with brokers that report to it, and nothing else: no log, no network. Its decisions are
/// committed at once, and applied to a second image as any other node would.
/// </summary>
internal sealed class ControllerBench
{
    public const string ClusterId = "cluster";
    private const int HeartbeatMs = 1000;

    private ulong _ids = 1000;

    public ControllerBench(
        int brokers = 0, short elrVersion = 1, int minInSync = 1, bool hasOpenListener = false)
    {
        Settings = new ControllerSettings
        {
            ClusterId = ClusterId,
            MinInSyncReplicas = minInSync,
            HasOpenListener = hasOpenListener,
        };
        Core = new ControllerCore(Settings, Committed, End, Now);
        Decide(draft =>
        {
            draft.Add(new FeatureLevelRecord { Name = Features.MetadataVersion, FeatureLevel = 30 });
            draft.Add(new FeatureLevelRecord
            {
                Name = Features.EligibleLeaderReplicas,
                FeatureLevel = elrVersion,
            });
            return true;
        });
        for (var id = 1; id <= brokers; id++)
        {
            Start(id);
        }
    }

    public ControllerSettings Settings { get; }

    public ControllerCore Core { get; private set; }

    /// <summary>The metadata image of a node that only replays the log.</summary>
    public MetadataImage Committed { get; } = new();

    public MetadataImage Image => Core.Image;

    public Instant Now { get; private set; } = new(1_000_000);

    public Offset End { get; private set; } = Offset.Zero;

    /// <summary>Records of the last decision.</summary>
    public IReadOnlyList<IMetadataRecord> Records { get; private set; } = [];

    public T Decide<T>(Func<MetadataDraft, T> rule)
    {
        var decision = Core.Decide(End, rule);
        Records = decision.Records;
        foreach (var record in Records)
        {
            MetadataReplay.Apply(Committed, record);
        }
        End += Records.Count;
        return decision.Response;
    }

    public void Pass(int ms) => Now = Now.PlusMs(ms);

    /// <summary>Another controller takes over, with nothing but the committed log.</summary>
    public void ChangeController() => Core = new ControllerCore(Settings, Committed, End, Now);

    public Uuid NextId() => new(1, _ids++);

    public BrokerRegistrationRequest Registration(int id) => new()
    {
        BrokerId = id,
        ClusterId = ClusterId,
        IncarnationId = NextId(),
        LogDirs = [new Uuid(2, (ulong)id)],
        PreviousBrokerEpoch = Image.Broker(new NodeId(id))?.Epoch ?? -1,
        Features =
        [
            .. Features.Supported.Select(static feature => new BrokerRegistrationRequestFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Lowest,
                MaxSupportedVersion = feature.Highest,
            }),
        ],
    };

    public BrokerRegistrationResponse Register(BrokerRegistrationRequest request) =>
        Decide(draft => BrokerRegistration.Respond(draft, Core.Sessions, request, Now));

    /// <summary>A heartbeat of a broker that has applied everything, unless it says otherwise.</summary>
    public BrokerHeartbeatResponse Beat(int id, Action<BrokerHeartbeatRequest>? change = null)
    {
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = Image.Broker(new NodeId(id))!.Epoch,
            CurrentMetadataOffset = End.Value - 1,
        };
        change?.Invoke(request);
        return Decide(draft => BrokerHeartbeat.Respond(draft, Core.Sessions, request, Now));
    }

    /// <summary>Registers a broker and lets it in.</summary>
    public void Start(int id)
    {
        Assert.Equal(ErrorCode.None, Register(Registration(id)).ErrorCode);
        Assert.False(Beat(id).IsFenced);
    }

    /// <summary>The brokers fall silent, and the controller notices; the others go on.</summary>
    public void Kill(params int[] ids)
    {
        for (var ms = 0; ms < Settings.SessionTimeoutMs; ms += HeartbeatMs)
        {
            Pass(HeartbeatMs);
            foreach (var broker in Image.LiveBrokers.Where(broker => !ids.Contains(broker.Id.Value)))
            {
                Beat(broker.Id.Value);
            }
        }
        Expire();
    }

    public void Expire() => Decide(draft =>
    {
        BrokerStanding.Fence(draft, Core.Sessions.Expired(draft.Image, Now));
        return true;
    });

    /// <summary>A killed broker comes back; whether it had stopped cleanly is said.</summary>
    public void Restart(int id, bool wasClean)
    {
        var request = Registration(id);
        request.PreviousBrokerEpoch = wasClean ? request.PreviousBrokerEpoch : -1;
        Assert.Equal(ErrorCode.None, Register(request).ErrorCode);
        Beat(id);
    }

    /// <summary>A topic with these replicas.</summary>
    public void Create(string topic, params int[][] assignment)
    {
        var wish = new CreateTopicsRequestCreatableTopic
        {
            Name = topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments =
            [
                .. assignment.Select(static (replicas, index) =>
                    new CreateTopicsRequestCreatableReplicaAssignment
                    {
                        PartitionIndex = index,
                        BrokerIds = [.. replicas],
                    }),
            ],
        };
        var plan = Decide(draft => TopicCreation.Make(draft, wish, NextId()));
        Assert.Null(plan.Error);
    }

    public PartitionImage Partition(string topic = "t", int index = 0) =>
        Image.Topic(topic)!.Partitions[index];

    /// <summary>The leader of a partition asks for another ISR.</summary>
    public ErrorCode AlterIsr(int[] isr, Action<AlterPartitionRequest>? change = null, string topic = "t")
    {
        var request = LeaderReports.Of(Image, Image.Topic(topic)!, Partition(topic), isr);
        change?.Invoke(request);
        var response = Decide(draft => PartitionAlteration.Respond(draft, request));
        return response.ErrorCode != ErrorCode.None
            ? response.ErrorCode
            : response.Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>A partition in one line, as <see cref="PartitionText"/> has it.</summary>
    public string State(string topic = "t", int index = 0) => PartitionText.Of(Partition(topic, index));
}
