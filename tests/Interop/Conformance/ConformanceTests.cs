using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Sends recorded requests to Testbed. The responses must be those of Apache Kafka, except for the scenarios
/// in differences.txt.
/// </summary>
public sealed class ConformanceTests(ConformanceFixture shared) : IClassFixture<ConformanceFixture>
{
    private static readonly DifferenceList Listed = DifferenceList.Parse(
        File.ReadAllText(Path.Combine(Clients.TestFolder, "differences.txt")));

    public static TheoryData<string> Areas => [.. ScenarioArea.Names];

    [Theory]
    [MemberData(nameof(Areas))]
    public async Task Answers_are_Kafkas_or_listed(string area) =>
        AssertNone(Listed.Judge(await Play(new ScenarioArea(area)), [area]));

    [LongFact]
    public async Task Answers_are_the_same_when_leader_and_coordinators_are_three_nodes()
    {
        await using var cluster =
            await ClusterProcesses.Start(new LoopbackNetwork(), SpreadScenarios.Settings);
        await AwaitBrokers(cluster);
        await SpreadScenarios.PlaceCoordinators(cluster);
        foreach (var area in SpreadScenarios.Areas)
        {
            AssertNone(Listed.Judge(await SpreadScenarios.Of(area).Play(cluster.Bootstrap), [area]));
        }
    }

    /// <summary>Checks the player and the recordings, also those of the listed differences.</summary>
    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafka_gives_the_recorded_responses_on_one_node()
    {
        var results = new List<ScenarioResult>();
        var areas = ScenarioArea.Names.Select(static name => new ScenarioArea(name))
            .Where(static it => !it.NeedsCluster);
        foreach (var alike in areas.GroupBy(static it => string.Join(' ', it.Settings)))
        {
            await using var kafka = await KafkaNode.Start(alike.First().Settings);
            foreach (var area in alike)
            {
                results.AddRange(await area.Play(kafka.Address));
            }
        }
        AssertNone(DifferenceList.Parse("").Judge(results, []));
    }

    [Fact]
    public void What_comes_later_waits_for_an_api_that_is_not_served()
    {
        var served = ScenarioCluster.Ask(shared.Broker.Bootstrap, ApiKey.ApiVersions, 0, new { })["apiKeys"]!
            .AsArray().Select(static it => (ApiKey)(int)it!["apiKey"]!);
        Assert.All(
            Listed.Listed.Where(static line => line.Kind == DifferenceKind.Later),
            line => Assert.DoesNotContain(Enum.Parse<ApiKey>(line.Api), served));
    }

    [Fact]
    public void Every_listed_difference_is_of_an_area_that_is_run() =>
        Assert.All(Listed.Listed, static line => Assert.Contains(line.Area, ScenarioArea.Names));

    private async Task<IReadOnlyList<ScenarioResult>> Play(ScenarioArea area)
    {
        Assert.NotEmpty(area.Scenarios);
        if (area.NeedsCluster)
        {
            await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork(), area.Settings);
            await AwaitBrokers(cluster);
            return await area.Play(cluster.Bootstrap);
        }
        await using var own = area.Settings is [] ? null : await BrokerProcess.Start(area.Settings);
        return await area.Play((own ?? shared.Broker).Bootstrap);
    }

    /// <summary>Waits until each node lists all three brokers.</summary>
    private static Task AwaitBrokers(ClusterProcesses cluster) => Task.WhenAll(cluster.Nodes.Select(
        static node => ScenarioPlayer.PlayLines(
            node.Bootstrap, """{"api":"Metadata","v":12,"ask":{},"until":{"brokers":"<size 3>"}}""")));

    private static void AssertNone(IReadOnlyList<string> problems) =>
        Assert.True(problems.Count == 0, string.Join(Environment.NewLine, problems));
}
