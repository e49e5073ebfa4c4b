using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Planning;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Runner;

public sealed class LayoutSurveyTests
{
    private static readonly TopicPartition Name = new("t", 0);

    [Fact]
    public void A_replica_outside_the_ISR_or_offline_counts_with_the_largest_size()
    {
        SurveyedBroker[] brokers =
        [
            Broker(1, Directory("/a", 900)),
            Broker(2, Directory("/a", 700)),    // compacted further
            Broker(3, Directory("/a", 100)),
            Broker(4, new LogDirectoryDescription("/a", ErrorCode.KafkaStorageError, [])),
        ];

        var layout = Survey(brokers, [1, 2, 3, 4, 5], isr: [1, 2]).Layout(hasRacks: true);

        Assert.Equal(
            [new(1, "/a", 900), new(2, "/a", 700), new(3, "/a", 900), new(4, null, 900), new(5, null, 900)],
            layout.Partitions[0].Replicas);
        Assert.Equal([9000, 9000, 8200], Rooms(layout)[..3]);
        Assert.True(layout.Brokers[3].Directories[0].IsOffline);
        Assert.False(layout.Brokers[4].IsUp);
    }

    [Fact]
    public void A_running_reassignment_counts_at_its_target()
    {
        SurveyedBroker[] brokers = [Broker(1, Directory("/a", 900)), Broker(2, Directory("/a", 300))];

        var layout = Survey(brokers, [2, 1], isr: [1], new(Name, [2, 1], [2], [1])).Layout(hasRacks: true);

        Assert.Equal([new(2, "/a", 900)], layout.Partitions[0].Replicas);
        Assert.True(layout.Partitions[0].IsMoving);
        Assert.Equal([9000, 8400], Rooms(layout));
    }

    [Fact]
    public void A_running_move_between_directories_counts_at_its_target()
    {
        var broker = Broker(1, Directory("/a", 200, isFuture: true), Directory("/b", 900));

        var layout = Survey([broker], [1], isr: [1]).Layout(hasRacks: true);

        Assert.Equal([new(1, "/a", 900)], layout.Partitions[0].Replicas);
        Assert.True(layout.Partitions[0].IsMoving);
        Assert.Equal([8300, 9000], Rooms(layout));
    }

    [Fact]
    public void Free_space_may_be_unknown_and_racks_may_be_ignored()
    {
        var survey = Survey([Broker(1, Directory("/a", 1) with { UsableBytes = null })], [1], isr: [1]);

        Assert.Null(Assert.Single(Rooms(survey.Layout(hasRacks: true))));
        Assert.Equal("r", survey.Layout(hasRacks: true).Brokers[0].Rack);
        Assert.Null(survey.Layout(hasRacks: false).Brokers[0].Rack);
    }

    private static long?[] Rooms(ClusterLayout layout) =>
        [.. layout.Brokers.SelectMany(static one => one.Directories, static (_, one) => one.RoomBytes)];

    private static SurveyedBroker Broker(int id, params LogDirectoryDescription[] directories) =>
        new(id, "r", directories);

    private static LogDirectoryDescription Directory(string path, long size, bool isFuture = false) =>
        new(path, ErrorCode.None, [new(Name, size, 0, isFuture)])
        {
            TotalBytes = 20_000,
            UsableBytes = 11_000,
        };

    private static LayoutSurvey Survey(
        SurveyedBroker[] brokers, int[] replicas, int[] isr, ReassignmentDescription? move = null) => new(
        brokers,
        new SortedDictionary<TopicPartition, PartitionDescription>
        {
            [Name] = new(0, ErrorCode.None, new(isr[0]), replicas, isr),
        },
        new[] { move }.OfType<ReassignmentDescription>().ToDictionary(static one => one.Partition));
}
