using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Search;

/// <summary>The traits of one topic's inputs, as the usual runs have shown them.</summary>
internal sealed class InputTraits(string topic)
{
    public string Topic => topic;

    public bool HasKeys { get; private set; }

    public bool HasTombstones { get; private set; }

    public bool HasTimestamps { get; private set; }

    public bool HasJson { get; private set; }

    /// <summary>Whether two inputs of a run were the same in key, value and headers.</summary>
    public bool HasEqualInputs { get; private set; }

    public bool IsCompacted { get; private set; }

    /// <summary>Whether the test has called DeleteTopic or ExpireRecords.</summary>
    public bool IsRemovedByTest { get; private set; }

    public void Learn(Trial passed, InputTopic given)
    {
        var records = ClientFacts.Of(passed.Run.Parts).TestWrites.FindAll(record => record.Topic == topic);
        HasKeys |= records.Exists(static record => record.Key is not null);
        HasTombstones |= records.Exists(static record => record.Value is null);
        HasJson |= records.Exists(static record => record.Value is { } value && OddBytes.IsJson(value.Span));
        HasTimestamps |= given.HasTimestamps;
        var machine = TestMachine.Of(passed.Run);
        IsRemovedByTest |= machine.RemovedTopics.Contains(topic);
        IsCompacted |= machine.ConfigsOf(topic).GetValueOrDefault("cleanup.policy", "")
            .Contains("compact", StringComparison.Ordinal);

        // A transaction that a fault has aborted sends its inputs again.
        HasEqualInputs |= !passed.Case.HasOffsetGaps && records.DistinctBy(TextOf).Count() < records.Count;
    }

    private static string TextOf(ProducerRecord record) => string.Join(
        ' ',
        record.Headers.ToArray().Select(static header => header.Value).Append(record.Key).Append(record.Value)
            .Select(static part => Convert.ToBase64String(part.GetValueOrDefault().Span)));
}
