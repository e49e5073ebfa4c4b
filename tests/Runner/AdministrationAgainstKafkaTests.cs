using System;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Operations;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Settings, brokers and quorum of an Apache Kafka cluster, beside Kafka's own tools.</summary>
public sealed partial class AdministrationAgainstKafkaTests(KafkaBroker kafka) : IClassFixture<KafkaBroker>
{
    [FactWith(Need.Long | Need.Kafka)]
    public async Task Settings_are_altered_and_described_as_by_Kafkas_tool()
    {
        await Run("topics --create --topic s");
        string[] changes =
        [
            "--topic s --add-config retention.ms=900000,cleanup.policy=[compact,delete],segment.ms=80000",
            "--topic s --delete-config segment.ms --add-config min.insync.replicas=1",
            "--entity-type brokers --entity-name 1 --add-config log.cleaner.threads=2",
            "--broker-defaults --add-config log.retention.ms=9000000",
            "--group g --add-config consumer.session.timeout.ms=50000",
            "--client-metrics m --add-config interval.ms=5000,metrics=[org.apache.kafka.producer.,a.b]",
        ];
        foreach (var change in changes)
        {
            await AssertSame($"configs --alter {change}");
        }
        string[] questions =
        [
            "--entity-type topics", "--topic s --all", "--entity-type brokers", "--broker 1 --all",
            "--entity-type brokers --entity-default", "--entity-type groups", "--group g --all",
            "--entity-type client-metrics", "--client-metrics m --all",
        ];
        foreach (var question in questions)
        {
            await AssertSame($"configs --describe {question}");
        }
        var json = JsonElement.Parse((await Run("configs --describe --topic s --json")).Text)[0];
        Assert.Equal("s", json.GetProperty("entityName").GetString());
        var policy = json.GetProperty("configs").GetProperty("cleanup.policy");
        Assert.Equal("compact,delete", policy.GetProperty("value").GetString());
        Assert.Equal("DYNAMIC_TOPIC_CONFIG", policy.GetProperty("source").GetString());
    }

    [FactWith(Need.Long | Need.Kafka)]
    public async Task Quotas_are_altered_and_described_as_by_Kafkas_tool()
    {
        string[] changes =
        [
            "--entity-type users --entity-name ann "
                + "--add-config producer_byte_rate=1000,request_percentage=50.5",
            "--user ann --delete-config request_percentage --add-config consumer_byte_rate=20000000",
            "--user-defaults --add-config producer_byte_rate=1",
            "--entity-type clients --entity-default --add-config producer_byte_rate=3",
            "--ip 1.2.3.4 --add-config connection_creation_rate=9",
        ];
        foreach (var change in changes)
        {
            await AssertSame($"configs --alter {change}");
        }
        await Run("configs --alter --user ann --client c --add-config request_percentage=0.25");
        string[] questions =
        [
            "--user ann", "--user-defaults", "--user ann --client c", "--client-defaults", "--user none",
            "--entity-type ips", "--entity-type users --entity-type clients",
            "--entity-type users --entity-name ann --entity-type clients",
            "--entity-type users --entity-name ann --entity-type clients --entity-name c",
        ];
        foreach (var question in questions)
        {
            await AssertSame($"configs --describe {question}");
        }
        var described = await Run("configs --describe --user ann --json");
        var json = JsonElement.Parse(described.Text)[0];
        Assert.Equal("ann", json.GetProperty("entity")[0].GetProperty("entityName").GetString());
        Assert.Equal(1000, json.GetProperty("quotas").GetProperty("producer_byte_rate").GetDouble());
        var refused = await Run("configs --alter --user ann --add-config speed=1");
        Assert.Equal((ExitCode.Failed, ""), (refused.ExitCode, refused.Text));
        Assert.Contains("speed", refused.Error);
    }

    [FactWith(Need.Kafka)]
    public async Task What_is_not_there_is_a_failure()
    {
        (string Flags, string Expected)[] mistakes =
        [
            ("--describe --topic none", "Topic 'none' does not exist as expected. To list the topics"),
            ("--describe --group none", "group 'none' does not exist and has no settings. To list the"),
            ("--describe --client-metrics none", "--describe --entity-type client-metrics"),
            ("--describe --broker 7", "the cluster has no broker 7 now: testbed brokers lists the"),
            ("--alter --topic none --add-config retention.ms=1", "Topic 'none' does not exist"),
            ("--alter --broker 1 --add-config log.cleaner.threads=none", "broker '1': INVALID_"),
            ("--alter --broker 7 --add-config log.cleaner.threads=2", "the cluster has no broker 7 now"),
        ];
        foreach (var (flags, expected) in mistakes)
        {
            var run = await Run($"configs {flags}");
            Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Text));
            Assert.Contains(expected, run.Error);
        }
    }

    [FactWith(Need.Long | Need.Kafka)]
    public async Task The_quorum_is_described_as_by_Kafkas_tool()
    {
        // The metadata log grows all the time.
        foreach (var flag in new[] { "--status", "--replication", "--replication --human-readable" })
        {
            var theirs = await Kafka($"metadata-quorum --bootstrap-server {kafka.Address} describe {flag}");
            var ours = await Run($"quorum describe {flag}");
            Assert.Equal(Moving().Replace(theirs, "N"), Moving().Replace(ours.Text, "N"));
        }
        Assert.StartsWith("ClusterId: ", (await Run("quorum describe")).Text);
        var json = JsonElement.Parse((await Run("quorum describe --json")).Text);
        Assert.Equal(1, json.GetProperty("leaderId").GetInt32());
        Assert.Equal(0, json.GetProperty("voters")[0].GetProperty("lag").GetInt64());
    }

    [FactWith(Need.Kafka)]
    public async Task Brokers_are_those_that_Kafkas_tool_lists()
    {
        await Run("topics --create --topic led --partitions 5");
        var theirs = await Kafka(
            $"cluster list-endpoints --include-fenced-brokers --bootstrap-server {kafka.Address}");
        var row = theirs.Split('\n')[1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ours = await Run("brokers --include-fenced-brokers");
        Assert.Matches("^cluster [^ ]{22}, controller 1$", ours.Lines[0]);
        Assert.Matches($"^ *{row[0]}  {row[1]}:{row[2]} +[0-9]+ +0  unfenced$", ours.Lines[2]);
        Assert.Equal(3, ours.Lines.Length);

        var json = JsonElement.Parse((await Run("brokers --json")).Text);
        Assert.Equal(1, json.GetProperty("controllerId").GetInt32());
        Assert.InRange(json.GetProperty("brokers")[0].GetProperty("leads").GetInt32(), 5, 100);
    }

    /// <summary>Offsets and times.</summary>
    [GeneratedRegex(@"(?<=HighWatermark: +)\d+|\d+( ms ago)? *(?=\t)", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Moving();

    private async Task AssertSame(string commandLine)
    {
        var theirs = await Kafka($"{commandLine} --bootstrap-server {kafka.Address}");
        var ours = await Run(commandLine);
        Assert.Equal((theirs, ""), (ours.Text, ours.Error));
    }

    private Task<Invocation> Run(string commandLine) =>
        Invocation.Run($"{commandLine} --bootstrap-server {kafka.Address}".Split(' '));

    private static Task<string> Kafka(string commandLine) => KafkaPrograms.Run("", commandLine.Split(' '));
}
