using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// Anything that can happen to a controller, in any order: brokers start, stop, crash and fall silent,
/// leaders report their replicas, messages are late, people ask for things, and controllers are replaced with
/// what they had not committed. Every image on the way is checked.
/// </summary>
internal sealed class ControllerWalk
{
    private const int SilenceMs = 4000;
    private const int LateMax = 5;

    private readonly ControllerRules _rules;
    private readonly Prng _prng;
    private readonly ControllerBench _bench;
    private readonly ControllerPromises _promises;
    private readonly CommittedRecords _committed = new();
    private readonly ControllerHistory _history = new();
    private readonly List<AlterPartitionRequest> _late = [];
    private readonly SortedSet<int> _running = [];
    private readonly SortedSet<int> _clean = [];    // stopped, with all they had on disk
    private readonly AppliedMetadata _applied;
    private readonly LeaderKnowledge _leaders;
    private readonly AdminWishes _wishes;
    private readonly int _brokers;
    private readonly bool _hasElr;

    public ControllerWalk(ulong seed, ControllerRules rules)
    {
        _rules = rules;
        _prng = new Prng(seed);
        _brokers = _prng.Below(5) + 3;
        _hasElr = _prng.Chance(3, 4);
        _bench = new ControllerBench(elrVersion: (short)(_hasElr ? 1 : 0), minInSync: _prng.Below(3) + 1);
        _promises = new ControllerPromises(_bench.Settings, _hasElr);
        _applied = new AppliedMetadata(_prng);
        _leaders = new LeaderKnowledge(_applied);
        _wishes = new AdminWishes(_prng, _brokers);
    }

    /// <summary>The last steps, a line each.</summary>
    public string History => _history.ToString();

    public IReadOnlyCollection<string> Seen => _promises.Seen;

    private MetadataImage Image => _bench.Image;

    public void Run(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            Step();
            Append();
        }
        CheckLog();
    }

    /// <summary>C7: replaying the log yields the controller's metadata image.</summary>
    private void CheckLog() => ControllerPromises.Demand(
        ImageText.Of(Image) == ImageText.Of(_bench.Committed), "C7: the log says something else");

    private void Step()
    {
        var broker = _prng.Below(_brokers) + 1;
        switch (_prng.Below(20))
        {
            case < 5:
                StartOrBeat(broker);
                break;
            case 5 when _running.Contains(broker):
                Beat(broker, wantsToStop: true);
                break;
            case 5 or 6:
                _running.Remove(broker);
                break;
            case 7 or 8:
                PassTime();
                break;
            case < 14:
                Report();
                break;
            case 14 when !_running.Contains(broker) && _prng.Chance(1, 3):
                Unregister(broker);
                break;
            case 14:
                ChangeController();
                break;
            default:
                var (step, wish) = _wishes.Next(Image, _bench.NextId);
                Decide(step, wish);
                break;
        }
    }

    private T Decide<T>(ControllerStep step, Func<MetadataDraft, T> rule)
    {
        var before = Image;
        var answer = _bench.Decide(rule);
        _leaders.OnCommitted(_bench.End, Image);
        _history.Add(before, Image, step);
        _promises.Check(before, Image, step);
        _committed.Check(Image);
        CheckSettled();
        return answer;
    }

    /// <summary>
    /// A decision visits only the partitions that it affects. A visit to all must find nothing left to do.
    /// </summary>
    private void CheckSettled()
    {
        var left = _bench.Core.Preview(_bench.End, static draft =>
        {
            foreach (var broker in draft.Image.Brokers)
            {
                BrokerStanding.Cordon(draft, broker, [.. broker.CordonedDirectories]);
            }
            return draft.Records.OfType<PartitionChangeRecord>()
                .Select(it => PartitionText.Of(draft.Image.Topic(it.TopicId)!.Partitions[it.PartitionId]))
                .FirstOrDefault();
        });
        ControllerPromises.Demand(left is null, $"a partition should have become {left}");
    }

    private void StartOrBeat(int broker)
    {
        if (_running.Contains(broker))
        {
            Beat(broker, wantsToStop: false);
            return;
        }
        var request = _bench.Registration(broker);
        if (!_clean.Contains(broker) && !_rules.IsBlindToUncleanStops)
        {
            request.PreviousBrokerEpoch = -1;
        }
        Decide(ControllerStep.Other, draft =>
        {
            var response = BrokerRegistration.Respond(draft, _bench.Core.Sessions, request, _bench.Now);
            if (response.ErrorCode == ErrorCode.None)
            {
                OnStarted(broker);
            }
            return response;
        });
    }

    /// <summary>
    /// With an ELR, what was not synced may be lost. Without one, Kafka's promise is for processes that die
    /// and not for machines, so there it survives.
    /// </summary>
    private void OnStarted(int broker)
    {
        _running.Add(broker);
        _applied.OnStarted(broker);
        if (!_clean.Remove(broker) && _hasElr)
        {
            _history.Add($"{broker} starts with records lost");
            _committed.Lose(broker);
        }
    }

    private void Beat(int broker, bool wantsToStop)
    {
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = broker,
            BrokerEpoch = Image.Broker(new NodeId(broker))!.Epoch,
            CurrentMetadataOffset = _applied.Advance(broker, _bench.End),
            WantShutDown = wantsToStop,
        };
        var before = Image;
        var response = Decide(
            ControllerStep.Other,
            draft => BrokerHeartbeat.Respond(draft, _bench.Core.Sessions, request, _bench.Now));
        _applied.Check(broker, before, Image, response, _bench.End);
        if (response.ShouldShutDown)
        {
            _running.Remove(broker);
            _clean.Add(broker);
        }
    }

    private void Unregister(int broker)
    {
        var request = new UnregisterBrokerRequest { BrokerId = broker };
        Decide(ControllerStep.Other, draft => BrokerRemoval.Respond(draft, _bench.Core.Sessions, request));
    }

    private void PassTime()
    {
        _bench.Pass(SilenceMs);
        foreach (var broker in _running.ToList())
        {
            Beat(broker, wantsToStop: false);
        }
        Decide(ControllerStep.Other, draft =>
        {
            _rules.Fence(draft, _bench.Core.Sessions.Expired(draft.Image, _bench.Now));
            return true;
        });
    }

    /// <summary>A leader reports that a replica has caught up or lags. The report may be delayed.</summary>
    private void Report()
    {
        if (_late.Count == LateMax || (_late.Count > 0 && _prng.Chance(1, 3)))
        {
            var late = _late[_prng.Below(_late.Count)];
            _late.Remove(late);
            Deliver(late);
            return;
        }
        var led = Image.Topics
            .SelectMany(topic => topic.Partitions
                .Where(partition => _running.Contains(partition.Leader.Value))
                .Select(partition => (topic, partition: _leaders.Partition(topic, partition)!)))
            .Where(static row => row.partition is not null)
            .ToList();
        if (led.Count == 0)
        {
            return;
        }
        var (topic, partition) = led[_prng.Below(led.Count)];
        var replica = partition.Replicas[_prng.Below(partition.Replicas.Count)];
        if (!partition.Isr.Contains(replica))
        {
            if (!_running.Contains(replica))
            {
                return;
            }
            _history.Add($"{topic.Name}-{partition.Index} {replica} has caught up");
            _committed.CatchUp(topic.Id, partition.Index, replica);
        }
        var isr = partition.Isr.Contains(replica) && replica != partition.Leader.Value
            ? partition.Isr.Where(other => other != replica)
            : partition.Isr.Union([replica]);
        var report = LeaderReports.Of(Image, topic, partition, isr);
        if (_prng.Chance(1, 3))
        {
            _late.Add(report);
            return;
        }
        Deliver(report);
    }

    private void Deliver(AlterPartitionRequest report)
    {
        var before = Image;
        var response = Decide(ControllerStep.AlterPartition, draft => _rules.Alter(draft, report));
        LeaderReports.Check(before, report, response);
        if (response.ErrorCode != ErrorCode.None)
        {
            _promises.Seen.Add("a message of an earlier incarnation");
            return;
        }
        var answer = response.Topics[0].Partitions[0];
        if (answer.ErrorCode == ErrorCode.None)
        {
            var topic = Image.Topic(report.Topics[0].TopicId)!;
            _leaders.OnGranted(topic.Id, topic.Partitions[answer.PartitionIndex]);
        }
        else if (answer.ErrorCode is ErrorCode.InvalidUpdateVersion or ErrorCode.FencedLeaderEpoch
            or ErrorCode.IneligibleReplica)
        {
            _promises.Seen.Add($"a report refused with {answer.ErrorCode}");
        }
    }

    /// <summary>The next controller never hears of what this one decided last.</summary>
    private void ChangeController()
    {
        CheckLog();
        foreach (var broker in Image.LiveBrokers.Take(_prng.Below(3)).ToList())
        {
            _bench.Core.Decide(_bench.End, draft =>
            {
                BrokerStanding.Fence(draft, draft.Image.Broker(broker.Id)!);
                return true;
            });
        }
        _bench.ChangeController();
        _history.Add("another controller");
    }

    /// <summary>
    /// Leaders append records. The high watermark advances when all current and proposed ISR members (the
    /// maximal ISR of KIP-497) have them, provided that enough replicas are in sync.
    /// </summary>
    private void Append()
    {
        foreach (var topic in Image.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                if (_running.Contains(partition.Leader.Value)
                    && _leaders.Partition(topic, partition) is { } known
                    && _prng.Chance(1, 2))
                {
                    Append(topic, known);
                }
            }
        }
    }

    private void Append(TopicImage topic, PartitionImage partition)
    {
        var metadata = _leaders.Metadata(partition.Leader) ?? Image;
        var minInSync = TopicRules.Of(metadata, _bench.Settings, topic.Name).MinInSyncReplicas;
        var reported = _late.Where(late => late.Topics[0].TopicId == topic.Id
                && late.Topics[0].Partitions[0].PartitionIndex == partition.Index
                && LeaderReports.IsCurrent(Image, late))
            .SelectMany(static late => late.Topics[0].Partitions[0].NewIsrWithEpochs)
            .Select(static member => member.BrokerId);
        var holders = partition.Isr.Union(reported).ToList();
        if (partition.Isr.Count >= int.Min(minInSync, partition.Replicas.Count)
            && holders.TrueForAll(_running.Contains))
        {
            _history.Add($"{topic.Name}-{partition.Index} commits on {string.Join(',', holders)}");
            _committed.Commit(topic.Id, partition.Index, holders);
        }
    }
}
