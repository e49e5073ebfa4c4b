using System.Linq;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Groups of clients that others wrote, and of our own, whose members and brokers fail.</summary>
public sealed class GroupFaultTests(GroupsUnderFaults groups, ITestOutputHelper output)
    : IClassFixture<GroupsUnderFaults>
{
    [Theory]
    [MemberKindData(MemberKind.Kcat)]
    [MemberKindData(MemberKind.KafkaJs)]
    [MemberKindData(MemberKind.KafkaPython)]
    [MemberKindData(MemberKind.ConfluentPython)]
    [MemberKindData(MemberKind.JavaClassic)]
    [MemberKindData(MemberKind.JavaConsumer)]
    [MemberKindData(MemberKind.TestbedClassic)]
    [MemberKindData(MemberKind.TestbedConsumer)]
    public void A_group_reads_every_record_and_goes_on_where_it_had_committed(MemberKind kind)
    {
        var group = groups.Group(kind);
        Assert.True(group.Failure is null, group.Failure?.Message);
        var history = groups.History(kind);
        var reading = new GroupReading(group.Readings(), groups.Written, history);
        output.WriteLine(
            $"{group.MemberCount} members read {groups.Written.All.Count} records in {reading.RunCount} "
                + $"runs, {reading.RepeatedCount} again; {history.GenerationCount} generations");

        Assert.Empty(reading.Missing());
        Assert.Empty(reading.StrangeRuns);
        Assert.Empty(history.Conflicts);
        Assert.Empty(history.Owners);
        Assert.All(groups.Written.Ends(), end =>
        {
            var commits = history.CommitsIn(end.Partition);
            Assert.Equal(end.End, commits[^1].Offset);
            Assert.DoesNotContain(commits.Zip(commits.Skip(1)), two => IsBack(kind, two.First, two.Second));
        });
    }

    /// <summary>
    /// Whether a commit wrongly lowers the offset. librdkafka may retry a commit after sending a later one,
    /// which is tolerated while no other member gets the partition.
    /// </summary>
    private static bool IsBack(MemberKind kind, LoggedCommit earlier, LoggedCommit later) =>
        later.Offset < earlier.Offset
        && (later.Generation != earlier.Generation
            || kind is not (MemberKind.Kcat or MemberKind.ConfluentPython));
}
