using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Long work lets other requests through, and its results are current when they are sent.</summary>
public sealed class PausedWorkTests
{
    private const short FetchVersion = 12;

    private readonly NodeBench _bench = new(1, "offsets.topic.replication.factor=1");

    [Fact]
    public void A_crowd_of_woken_consumers_all_get_the_record()
    {
        _bench.CreateTopic(_bench.Connect(), "t");
        var crowd = Enumerable.Range(0, 300).Select(_ => _bench.Connect()).ToList();
        crowd.ForEach(static it => it.Send(NodeBench.Fetch("t", 0, waitMs: 60_000), FetchVersion, 0));
        _bench.RunForMs(500);

        _bench.Write("t", "news");
        _bench.RunForMs(500);

        Assert.Contains("woken-fetch-queued", _bench.World.Trace.Marks.Keys);
        Assert.All(crowd, static it => Assert.NotEqual(
            0, it.Read<FetchResponse>(0, FetchVersion).Responses[0].Partitions[0].Records.SizeBytes));
    }

    [Fact]
    public void A_request_in_a_pause_of_a_deletion_finds_no_group_that_had_only_offsets_of_the_topic()
    {
        var groups = Enumerable.Range(0, 50).Select(static it => $"g{it}").ToList();
        var describe = new DescribeGroupsRequest { Groups = groups };
        var client = _bench.Connect();
        _bench.CreateTopic(client, "t");
        _bench.Ask<FindCoordinatorResponse>(client, new FindCoordinatorRequest { Key = "g" }, 3);
        _bench.RunForMs(5_000);
        foreach (var group in groups)
        {
            OffsetCommitRequest commit = new() { GroupId = group };
            commit.Topics.Add(new() { Name = "t", Partitions = [new()] });
            _bench.Ask<OffsetCommitResponse>(client, commit, 8);
        }
        var before = _bench.Ask<DescribeGroupsResponse>(client, describe, 5);
        _bench.Machine.YieldPercent = 100;

        _bench.Connect().Send(NodeBench.Deletion("t"), 6, 0);
        _bench.Until(() => _bench.World.Trace.Marks.ContainsKey("groups.deletion-paused"));
        _bench.Machine.Pause(_bench.World.Now.PlusMs(100));    // so that the request arrives in time
        var after = _bench.Ask<DescribeGroupsResponse>(client, describe, 5);

        Assert.All(before.Groups, static it => Assert.Equal("Empty", it.GroupState));
        Assert.All(after.Groups, static it => Assert.Equal("Dead", it.GroupState));
    }

    [Fact]
    public void Each_of_many_described_topics_has_its_own_settings()
    {
        var (client, numbers) = (_bench.Connect(), Enumerable.Range(1, 60).ToList());
        numbers.ForEach(
            it => _bench.CreateTopic(client, $"t{it}", 1, it % 2 == 0 ? [$"retention.ms={it}"] : []));
        _bench.Alter(ConfigResourceType.Broker, "", "log.retention.ms=777");
        var request = new DescribeConfigsRequest
        {
            Resources = numbers.ConvertAll(static it => new DescribeConfigsRequestResource
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = $"t{it}",
                ConfigurationKeys = ["retention.ms"],
            }),
        };

        var results = _bench.Ask<DescribeConfigsResponse>(client, request, 4).Results;

        Assert.Contains("long-work-paused", _bench.World.Trace.Marks.Keys);
        Assert.Equal(
            numbers.Select(static it => it % 2 == 0 ? $"{it}" : "777"),
            results.Select(static it => Assert.Single(it.Configs).Value));
    }
}
