using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Hazards;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Learns from the usual runs which hazards apply to a test, and to which of its topics.</summary>
/// <remarks>
/// A hazard hits the first Produce of each topic that a service reads. Those of replication hit a write of a
/// service, and the errors of writes hit each topic that it writes to, also one that only a fault leads to. A
/// hazard that cannot matter is left out, such as null-key for inputs without keys. Some hazards are also
/// troubles that a test can cause. The search tries them in a form that loses no input.
/// </remarks>
internal sealed class HazardSurvey(ScenarioSettings settings)
{
    private const int EnoughInputs = 6;    // of each topic
    private const long DurationMs = 8_000;

    private readonly OrderedDictionary<string, InputTraits> _inputs = [];    // in the order of Produce
    private readonly HashSet<string> _serviceReads = [];
    private readonly HashSet<string> _testReads = [];
    private readonly WrittenTopics _written = new();
    private (int, int) _calmRank = (int.MaxValue, 0);    // the lowest rank wins
    private bool _hasWrites;
    private bool _hasTransactions;
    private bool _waitsUntilQuiet;

    /// <summary>The case to which hazards are added. It has no faults, and few but enough inputs.</summary>
    public ScenarioCase? Calm { get; private set; }

    /// <inheritdoc cref="ClientFacts.Signs"/>
    public SortedDictionary<HazardKind, string> Signs { get; } = [];

    /// <summary>Whether a service has read or written a record.</summary>
    public bool UsesKafka => _hasWrites || _serviceReads.Count > 0;

    private List<InputTraits> ReadInputs =>
        [.. _inputs.Values.Where(input => _serviceReads.Contains(input.Topic))];

    /// <summary>Call for each usual run that has passed, in their order.</summary>
    public void Learn(Trial passed)
    {
        var (facts, topics) = (ClientFacts.Of(passed.Run.Parts), TestMachine.Of(passed.Run).InputTopics);
        foreach (var topic in topics)
        {
            _inputs.TryAdd(topic.Name, new InputTraits(topic.Name));
            _inputs[topic.Name].Learn(passed, topic);
        }
        _serviceReads.UnionWith(facts.ServiceReads);
        _testReads.UnionWith(facts.TestReads);
        _hasWrites |= facts.ServiceWrites.Count > 0;
        _hasTransactions |= facts.HasServiceTransactions;
        _waitsUntilQuiet |= passed.Run.QuietFor is not null;
        foreach (var (kind, sign) in facts.Signs)
        {
            Signs.TryAdd(kind, sign);
        }
        ChooseCalm(passed, topics);
    }

    /// <summary>Returns the places at which a hazard could matter. None if it does not apply.</summary>
    public IEnumerable<HazardTarget> TargetsOf(HazardKind kind)
    {
        var inputs = ReadInputs;
        if (WriteErrorHazard.Has(kind))
        {
            return _written.For(kind)
                .Select(way => new HazardTarget(new(kind, way.Topic), GapOf(kind, null)) { Case = way.Case });
        }
        if (kind == HazardKind.LongStop)
        {
            return _serviceReads.Count > 0 ? [new(new(kind, ""), GapOf(kind, null))] : [];
        }
        if (kind is HazardKind.LeaderLoss or HazardKind.RefusedInFlight)
        {
            var topic = kind == HazardKind.RefusedInFlight && inputs is [var first, ..] ? first.Topic : "";
            return _hasWrites ? [new(new(kind, topic), GapOf(kind, null))] : [];
        }
        if (inputs is [] && _serviceReads.Count > 0 && Applies(kind, new InputTraits("")))
        {
            return [new(new(kind, ""), "no service read an input of cluster.Produce")];
        }
        return inputs.Where(input => Applies(kind, input))
            .Select(input => new HazardTarget(new(kind, input.Topic), GapOf(kind, input)));
    }

    private void ChooseCalm(Trial passed, List<InputTopic> topics)
    {
        var usefulCount = topics.Sum(static topic => Math.Min(topic.FirstCount, EnoughInputs));
        var rank = (-usefulCount, topics.Sum(static topic => topic.FirstCount));
        var calm = new ScenarioCase(passed.Case.Seed, passed.Run.Services.Count, passed.Case.Inputs)
        {
            Faults = [], MayReorder = false, IsLean = true, DurationMs = DurationMs,
        };
        if (rank.CompareTo(_calmRank) < 0)
        {
            (_calmRank, Calm) = (rank, calm);
        }
        _written.Learn(passed, calm, rank);
    }

    private bool Applies(HazardKind kind, InputTraits input) => kind switch
    {
        HazardKind.Tombstone => !input.HasTombstones,
        HazardKind.NullKey => input is { HasKeys: true, IsCompacted: false },
        HazardKind.ExpiredRecords => !input.IsCompacted,
        HazardKind.TopicOrder => ReadInputs.SkipLast(1).Contains(input),
        HazardKind.ExpiredProducer => _hasTransactions,
        _ => true,
    };

    private string? GapOf(HazardKind kind, InputTraits? input) => kind switch
    {
        _ when !_waitsUntilQuiet => "the test does not wait with RunUntilQuiet",
        _ when input is { IsRemovedByTest: true } => "the test deletes the topic or its records",
        HazardKind.Duplicate when input!.HasEqualInputs =>
            "inputs can be equal, so that no service can recognize a repeat",
        HazardKind.LargeRecord when !input!.HasJson => "the inputs are not JSON",
        HazardKind.UnorderedTimestamps or HazardKind.OddTimestamps when input!.HasTimestamps =>
            "the test sets the timestamps",
        HazardKind.ExpiredRecords or HazardKind.RecreatedTopic when _testReads.Contains(input!.Topic) =>
            "the test reads its inputs from their topic",
        HazardKind.LeaderLoss when settings.Brokers is 1 or 2 => "the test has fewer than three brokers",
        _ => null,
    };
}

/// <summary>A hazard at one topic.</summary>
/// <param name="Hazard">The hazard and the topic.</param>
/// <param name="Gap">Why no run can try it, after the word "because"; null if one can.</param>
internal sealed record HazardTarget(ScenarioHazard Hazard, string? Gap)
{
    /// <summary>The run that reaches the topic; null for <see cref="HazardSurvey.Calm"/>.</summary>
    public ScenarioCase? Case { get; init; }
}
