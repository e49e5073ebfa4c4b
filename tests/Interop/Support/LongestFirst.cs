using System;
using System.Collections.Generic;
using System.Linq;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Starts the classes that take longest first, so that none of them runs alone in the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
    [
        nameof(ProcedureTests),
        nameof(ExtremeRequestTests),
        nameof(ConsolePageTests),
        nameof(TestCommandTests),
        nameof(ConformanceTests),
        nameof(GroupFaultTests),
        nameof(TransactionFaultTests),
        nameof(S3ClusterTests),
        nameof(LibraryWorkloadTests),
        nameof(StoppedLeaderTests),
        nameof(UnreachableLeaderTests),
        nameof(ExchangeTests),
        nameof(JavaExchangeTests),
        nameof(JavaToolTests),
        nameof(CompactionBesideKafkaTests),
        nameof(CleanedTopicTests),
    ];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(Place).ThenBy(static one => one.DisplayName, StringComparer.Ordinal);

    private static int Place(ITestCollection collection)
    {
        var place = Array.FindIndex(Longest, name => collection.DisplayName.EndsWith($".{name}"));
        return place < 0 ? Longest.Length : place;
    }
}
