using System.Diagnostics.CodeAnalysis;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The metadata of a topic, or the error of looking it up.</summary>
public readonly record struct TopicLookup(ErrorCode Error, TopicMetadata? Topic)
{
    [MemberNotNullWhen(true, nameof(Topic))]
    public bool IsFound => Error == ErrorCode.None && Topic is not null;
}
