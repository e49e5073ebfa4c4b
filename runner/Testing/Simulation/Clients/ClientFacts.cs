using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Notes what the settings and requests of a run's Kafka clients show about hazards. It changes no run.
/// </summary>
internal sealed class ClientFacts
{
    private readonly Dictionary<(string Group, TopicPartition Partition), long> _lastReads = [];
    private readonly Dictionary<(string Group, TopicPartition Partition), long> _lastCommits = [];

    /// <summary>The records that the test has sent.</summary>
    public List<ProducerRecord> TestWrites { get; } = [];

    /// <summary>The topics of which the test has read a record.</summary>
    public HashSet<string> TestReads { get; } = [];

    /// <summary>The topics of which a service has read a record.</summary>
    public HashSet<string> ServiceReads { get; } = [];

    /// <summary>The topics of which a group has read an offset twice.</summary>
    public HashSet<string> RepeatedReads { get; } = [];

    /// <summary>The topics to which a service has sent a record.</summary>
    public HashSet<string> ServiceWrites { get; } = [];

    /// <summary>By topic, the first write of a service that the user has written.</summary>
    public OrderedDictionary<string, EarliestWrite> FirstWrites { get; } = [];

    public bool HasServiceTransactions { get; private set; }

    /// <summary>For each hazard that a client is open to, a sentence about its settings.</summary>
    public SortedDictionary<HazardKind, string> Signs { get; } = [];

    /// <summary>By group, a sentence about a commit above the end of its partition.</summary>
    public SortedDictionary<string, string> HighCommits { get; } = new(StringComparer.Ordinal);

    public static ClientFacts Of(PartSet parts) => parts.Get(static () => new ClientFacts());

    /// <summary>For each partition, tells how far its group's last commit is above its last read.</summary>
    public IEnumerable<(string Group, long Distance)> CommitDistances()
    {
        foreach (var (key, committed) in _lastCommits)
        {
            if (_lastReads.TryGetValue(key, out var read))
            {
                yield return (key.Group, committed - read);
            }
        }
    }

    /// <summary>Returns the groups of services that have read from the topic.</summary>
    public List<string> GroupsOf(string topic) =>
        [.. _lastReads.Keys.Where(one => one.Partition.Topic == topic).Select(static one => one.Group)];

    /// <summary>Tells where a new member would go on. A group without commits may know itself.</summary>
    public long NextOffset(string group, TopicPartition partition) =>
        _lastCommits.Keys.Any(one => one.Group == group)
            ? _lastCommits.GetValueOrDefault((group, partition))
            : _lastReads.GetValueOrDefault((group, partition), -1) + 1;

    public void OnWrite(ProcessHost host, RdKafkaProducerSettings settings, in ProducerRecord record)
    {
        if (host.Calls.IsOfTest)
        {
            TestWrites.Add(record);
            return;
        }
        ServiceWrites.Add(record.Topic);
        if (!FirstWrites.ContainsKey(record.Topic) && host.Calls.IsOfUser)
        {
            FirstWrites[record.Topic] =
                new(host.Journal.Tally.Faults, host.Aimed.Hits.Count, settings.MayLoseSequence);
        }
        HasServiceTransactions |= settings.Transactions is not null;
        if (settings.Sending.Acks != Acks.All && !Signs.ContainsKey(HazardKind.LeaderLoss))
        {
            var acks = settings.Sending.Acks == Acks.None ? 0 : 1;
            Signs[HazardKind.LeaderLoss] = $"{host.Name} writes to {record.Topic} with acks={acks}.";
        }
    }

    /// <summary>Call if a retry of an unanswered write could come after a later record of its key.</summary>
    public void OnOverlappingWrite(ProcessHost host, string topic) => Signs.TryAdd(
        HazardKind.RefusedInFlight,
        $"{host.Name} has several writes to {topic} in flight, without idempotence.");

    public void OnRead(
        ProcessHost host, RdKafkaConsumerSettings settings, TopicPartition partition, long offset)
    {
        if (host.Calls.IsOfTest)
        {
            TestReads.Add(partition.Topic);
            return;
        }
        ServiceReads.Add(partition.Topic);
        var key = (settings.Group.GroupId, partition);
        if (_lastReads.TryGetValue(key, out var last) && offset <= last)
        {
            RepeatedReads.Add(partition.Topic);
        }
        _lastReads[key] = offset;
        if (settings.Reading.Isolation == IsolationLevel.ReadUncommitted
            && !Signs.ContainsKey(HazardKind.AbortedInput))
        {
            Signs[HazardKind.AbortedInput] =
                $"{host.Name} reads {partition.Topic} with isolation.level=read_uncommitted.";
        }
    }

    /// <summary>Call for each request that commits offsets, also in a transaction.</summary>
    public void OnCommit(
        ProcessHost host, string group, SortedDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        foreach (var (partition, next) in host.Calls.IsOfTest ? [] : offsets)
        {
            var offset = _lastCommits[(group, partition)] = next.Offset.Value;
            if (_lastReads.TryGetValue((group, partition), out var read) && offset == read + 2
                && host.Cluster.Leader(partition)?.End.Value == read + 1)
            {
                HighCommits.TryAdd(
                    group, $"The group {group} committed offset {offset} after the last record of "
                        + $"{partition}, which has offset {read}.");
            }
        }
    }
}

/// <param name="FaultCount">The faults of all kinds that have begun before the write.</param>
/// <param name="AimedCount">The aimed faults among them.</param>
/// <param name="MayLoseSequence">See <see cref="RdKafkaProducerSettings.MayLoseSequence"/>.</param>
internal sealed record EarliestWrite(long FaultCount, int AimedCount, bool MayLoseSequence);
