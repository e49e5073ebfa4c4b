using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Groups of an Apache Kafka cluster, beside Kafka's own tool.</summary>
public sealed class GroupsAgainstKafkaTests(KafkaBroker kafka) : IClassFixture<KafkaBroker>
{
    [FactWith(Need.Long | Need.Kafka)]
    public async Task Groups_are_told_in_the_lines_of_Kafkas_tool()
    {
        await Run("topics --create --topic a --partitions 3");
        await Run("topics --create --topic b --partitions 1");
        await AssertSame("--reset-offsets --group idle --topic a:0,2 --topic b --to-latest --execute");
        using var stop = new CancellationTokenSource();
        var reading = Invocation.RunWith(Stream.Null, stop.Token, Words("consume --topic a --group busy"));
        await Deadline.Until(() => Run("groups --list --state stable"), static it => it.Lines.Length >= 2);
        string[] questions =
        [
            "--list", "--list --state --type", "--describe --group idle", "--describe --group idle --members",
            "--describe --group busy --verbose", "--describe --group busy --members --verbose",
            "--describe --all-groups --state --verbose",
            "--reset-offsets --group idle --topic a --to-earliest --dry-run",
        ];
        foreach (var question in questions)
        {
            await AssertSame(question);
        }
        await stop.CancelAsync();
        await reading;
    }

    /// <summary>Kafka's tool has its lines in any order.</summary>
    private async Task AssertSame(string flags)
    {
        var command = $"consumer-groups --bootstrap-server {kafka.Address} {flags}";
        var theirs = await KafkaPrograms.Run("", command.Split(' '));
        var ours = await Run($"groups {flags}");
        Assert.Equal(theirs.Split('\n').Order(), ours.Text.Split('\n').Order());
    }

    private Task<Invocation> Run(string commandLine) => Invocation.Run(Words(commandLine));

    private string[] Words(string commandLine) =>
        $"{commandLine} --bootstrap-server {kafka.Address}".Split(' ');
}
