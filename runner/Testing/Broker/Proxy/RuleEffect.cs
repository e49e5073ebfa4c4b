using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>The effect of a rule on a request.</summary>
internal sealed record RuleEffect
{
    public TimeSpan Delay { get; init; }

    public ErrorCode? Error { get; init; }

    /// <summary>If set, only this partition gets the <see cref="Error"/>.</summary>
    public TopicPartition? Partition { get; init; }

    /// <summary>The proxy sends this response, and the broker never sees the request.</summary>
    public IResponse? Response { get; init; }

    public bool LosesRequest { get; init; }

    public bool LosesResponse { get; init; }

    /// <summary>Completes a sentence whose subject is the request.</summary>
    public string Describe()
    {
        var delay = $"was delayed by {Delay.TotalMilliseconds} ms";
        var ending = this switch
        {
            { LosesRequest: true } => "was lost",
            { Error: { } error, Partition: { } partition } => $"got {error.KafkaName()} for {partition}",
            { Error: { } error } => $"got {error.KafkaName()}",
            { LosesResponse: true } => "lost its response",
            _ => null,
        };
        return ending is null ? delay : Delay > TimeSpan.Zero ? $"{delay}, and {ending}" : ending;
    }
}
