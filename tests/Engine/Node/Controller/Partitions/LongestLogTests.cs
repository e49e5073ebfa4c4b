using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// Two replicas have no leader, and broker 1 was the last one. A log is written as its epochs with their
/// first offsets, and then its end. An empty text stands for a broker that cannot describe its log.
/// </summary>
public sealed class LongestLogTests
{
    private const int HighWatermark = 40;

    [Theory]
    [InlineData("5:0 50", "5:0 100", true, 2, 100)]
    [InlineData("5:0 120", "5:0 6:100 110", true, 2, 110)]
    [InlineData("5:0 50", "5:0 6:80 100", false, 2, 50)]    // the outdated replica continues the log
    [InlineData("5:0 120", "5:0 6:100 130", false, 1, 120)]    // its later epoch was never committed
    [InlineData("0", "5:0 100", false, 2, HighWatermark)]
    [InlineData("", "5:0 100", true, 1, -1)]
    [InlineData("5:0 50", "", true, 1, 50)]
    public void The_best_log_leads_and_the_loss_begins_where_it_may_lack_records(
        string first, string second, bool wasSecondComplete, int leader, long lossStart)
    {
        int[] doubted = wasSecondComplete ? [1, 2] : [1];

        var choice = Choose(doubted, lossy: doubted, first, second);

        Assert.Equal(leader, choice.Leader.Value);
        Assert.Equal(new PossibleLoss(LossCause.Restart, new Offset(lossStart)), choice.Loss);
    }

    [Fact]
    public void An_earlier_loss_does_not_hide_an_unclean_election() => Assert.Equal(
        new(LossCause.UncleanElection, new(9)),
        new PossibleLoss(LossCause.UncleanElection, new(13)).With(new(LossCause.Restart, new(9))));

    [Theory]
    [InlineData("")]
    [InlineData("5:0 50")]
    [InlineData("5:0 6:100 110")]
    public void An_intact_replica_leads_without_a_loss(string first) => Assert.Equal(
        new LeaderChoice(new NodeId(2), IsClean: true), Choose([1, 2], lossy: [1], first, "5:0 120"));

    private static LeaderChoice Choose(int[] doubted, int[] lossy, params string[] logs)
    {
        var partition = new PartitionImage(0, NodeId.None, new LeaderEpoch(8), 0, [1, 2], [], [])
        {
            LastKnownElr = [1],
            Doubted = doubted,
            Lossy = lossy,
        };
        int[] describing = [.. partition.Replicas.Where(id => logs[id - 1].Length > 0)];
        return LeaderElection.Choose(partition, new([1, 2], 2, HasElr: true, ElectionKind.Clean)
        {
            Describing = describing,
            Logs = [.. describing.Select(id => new ReportedLog(id, Parse(logs[id - 1]), default))],
        });
    }

    private static BrokerHeartbeatRequestLogEnd Parse(string log)
    {
        var words = log.Split(' ').Select(static it => it.Split(':').Select(int.Parse).ToArray()).ToArray();
        return new()
        {
            EndOffset = words[^1][0],
            HighWatermark = int.Min(HighWatermark, words[^1][0]),
            Epochs =
            [
                .. words[..^1].Select(static it =>
                    new BrokerHeartbeatRequestEpoch { LeaderEpoch = it[0], StartOffset = it[1] }),
            ],
        };
    }
}
