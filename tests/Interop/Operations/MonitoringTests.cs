using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The metrics, health checks and log of a node.</summary>
public sealed class MonitoringTests
{
    [Fact]
    public async Task Metrics_count_the_traffic_forget_deleted_topics_and_are_all_documented()
    {
        await using var broker = await BrokerProcess.Start("offsets.topic.num.partitions=1");
        using var http = new NodeHttp(broker.HttpUrl);
        Assert.Equal("ready\n", await http.Get("/health/ready"));
        await http.Get("/metrics");
        await http.Post("/api/topics?name=t");
        await http.Post("/api/messages?topic=t", "{\"value\":\"a\"}\n{\"value\":\"b\"}\n{\"value\":\"c\"}");
        await http.Get("/api/export?topic=t");
        await http.Post("/api/reset?group=a%22%5C%0Ab", """[{"topic":"t","partition":0,"offset":1}]""");

        var metrics = await http.Get("/metrics");

        Assert.Contains("\nkafka_server_brokertopicmetrics_messagesin_total{topic=\"t\"} 3\n", metrics);
        Assert.Contains("\nkafka_log_log_logendoffset{topic=\"t\",partition=\"0\"} 3\n", metrics);
        Assert.Contains("""{consumergroup="a\"\\\nb",topic="t",partition="0"} 1""", metrics);
        Assert.Matches("""bytesout_total\{topic="t"\} [1-9]""", metrics);
        Assert.Matches("""duration_seconds_bucket\{request="Produce",le="\+Inf"\} [1-3]\n""", metrics);
        Assert.Contains("\nkafka_server_group_coordinator_metrics_offset_count 1\n", metrics);
        Assert.Contains("""_group_count{protocol="classic"} 1""", metrics);
        Assert.Equal(File.Exists("/proc/self/io"), metrics.Contains("_linux_disk_read_bytes "));
        var page = await File.ReadAllTextAsync(Path.Join(RepositoryFolder.Root, "docs/reference/metrics.md"));
        Assert.All(
            metrics.Split('\n').Where(static line => line.StartsWith("# TYPE")),
            line => Assert.Contains($"`{line.Split(' ')[2]}`", page));
        Assert.All(
            await ProblemsInManual(), kind => Assert.Contains($"problem{{kind=\"{kind}\"}} ", metrics));
        await Run(broker, "topics", "--delete", "--topic", "t");
        Assert.DoesNotContain("topic=\"t\"", await http.Get("/metrics"));

        static async Task<IEnumerable<string>> ProblemsInManual() =>
            (await File.ReadAllLinesAsync(Path.Join(RepositoryFolder.Root, "docs/reference/monitoring.md")))
            .SkipWhile(static line => line != "| Subject | Kinds |")
            .TakeWhile(static line => line is not "")
            .SelectMany(static line => line.Split('|')[2].Split('`').Where(static (_, at) => at % 2 == 1));
    }

    [Fact]
    public async Task The_metrics_and_the_console_show_the_age_of_a_backup_once_there_is_one()
    {
        await using var broker = await BrokerProcess.Start();
        using var http = new NodeHttp(broker.HttpUrl);
        using var folder = new TemporaryFolder();
        Assert.DoesNotContain("\ntestbed_backup_age_seconds ", await http.Get("/metrics"));

        var id = (await Run(broker, "backup", "create", "--to", folder.Path)).Text.Split(' ', ':')[2];

        Assert.Matches(@"\ntestbed_backup_age_seconds \d{1,3}\n", await http.Get("/metrics"));
        Assert.Contains($"\"lastBackup\":\"{id}, ", await http.Get("/api/cluster"));
    }

    [Fact]
    public async Task A_missing_dead_letter_topic_shows_in_the_log_the_metrics_and_the_health()
    {
        await using var broker = await BrokerProcess.Start(
            "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
            "group.share.min.heartbeat.interval.ms=100", "group.share.heartbeat.interval.ms=100");
        using var http = new NodeHttp(broker.HttpUrl);
        await http.Post("/api/topics?name=t");
        await http.Post("/api/messages?topic=t", $$"""{"value":"{{new string('v', 2_000)}}"}""");
        await Run(broker, "features", "upgrade", "--feature", "share.version=2");
        await Run(broker, "configs", "--alter", "--group", "g", "--add-config",
            "share.auto.offset.reset=earliest,errors.deadletterqueue.topic.name=dlq.t,"
                + "errors.deadletterqueue.copy.record.enable=true");

        await Run(broker, "share-consume", "--group", "g", "--topic", "t", "--reject", "--max-messages", "1");

        Assert.True(await broker.Says("dlq.t does not exist", TimeSpan.FromSeconds(30)), broker.Log);
        await Shows("""testbed_share_dead_letters_waiting{group="g"} 1""");
        await Shows("""testbed_problem{kind="dead-letters-blocked"} 1""");
        await Shows("""testbed_share_dead_letter_failures_total{group="g"}""");
        Assert.Contains("\"deadLetterTopic\":\"dlq.t\"", await http.Get("/api/group?group=g"));

        await Run(broker, "topics", "--create", "--topic", "dlq.t", "--config", "max.message.bytes=1000",
            "--config", "errors.deadletterqueue.group.enable=true");

        await Shows("""testbed_share_dead_letters_total{group="g"} 1""");
        await Shows("""testbed_share_dead_letters_uncopied_total{group="g"} 1""");
        Assert.True(await broker.Says("offset 0 is too large", TimeSpan.FromSeconds(30)), broker.Log);

        Task Shows(string line) => Deadline.Until(() => http.Get("/metrics"), it => it.Contains(line));
    }

    [Fact]
    public async Task A_level_changes_while_the_node_runs_and_json_has_the_fields()
    {
        await using var broker = await BrokerProcess.Start("logging.format=json", "logging.level=WARN");
        string[] alter = ["configs", "--alter", "--broker-logger", "1", "--add-config"];

        await Run(broker, [.. alter, "requests=DEBUG"]);
        var described = await Run(broker, "configs", "--describe", "--broker-logger", "1");

        Assert.Matches("(?s)requests=DEBUG .*root=WARN .*storage=WARN ", described.Text);
        Assert.True(await broker.Says("DescribeConfigs", TimeSpan.FromSeconds(30)), broker.Log);
        var line =
            JsonElement.Parse(broker.Log.Split('\n').First(static it => it.Contains("DescribeConfigs")));
        Assert.Equal("debug requests", $"{line.GetProperty("level")} {line.GetProperty("logger")}");
        Assert.Equal("testbed-cli", line.GetProperty("fields").GetProperty("client-id").GetString());
        var refused = await ClientProgram.Run(
            TestbedProgram.Run([.. alter, "kafka=DEBUG", "--bootstrap-server", broker.Bootstrap]));
        Assert.Contains("there is no logger 'kafka'; the loggers are cluster, ", refused.Errors);
    }

    [Fact]
    public async Task A_node_without_its_quorum_is_live_but_not_ready_and_tells_clients()
    {
        var host = new LoopbackNetwork().AddressOf(1);
        using var folder = new TemporaryFolder();
        await using var node = ChildProcess.Start(TestbedProgram.Start(
        [
            $"log.dirs={folder.PathOf("data")}", $"http.listener=http://{host}:19302",
            $"listeners=PLAINTEXT://{host}:19300,CONTROLLER://{host}:19301",
            "process.roles=broker,controller", "controller.listener.names=CONTROLLER",
            $"controller.quorum.voters=1@{host}:19301,2@{host}:19303", "broker.session.timeout.ms=1000",
        ]));
        Assert.True(await node.Complains(1, TimeSpan.FromSeconds(60)));
        using var http = new NodeHttp($"http://{host}:19302");

        var listing = ClientProgram.Run(
            TestbedProgram.Run("topics", "--list", "--bootstrap-server", $"{host}:19300"));

        Assert.Equal("live\n", await http.Get("/health/live"));
        Assert.Equal(
            (503, "not ready: it knows no active controller\n"), await http.Send("/health/ready", null));
        Assert.Contains("testbed_problem{kind=\"no-controller\"} 1\n", await http.Get("/metrics"));
        Assert.Contains("is waiting for a majority of its controllers", (await listing).Errors);
    }

    [Fact]
    public async Task Systemd_hears_of_the_start_and_the_stop()
    {
        using var folder = new TemporaryFolder();
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(folder.PathOf("notify")));
        var variables = new Dictionary<string, string> { ["NOTIFY_SOCKET"] = folder.PathOf("notify") };
        await using var broker = await BrokerProcess.StartAt(it => it with { Environment = variables });

        await Deadline.Until(Next, static it => it.Split('\n') is [.., "READY=1"]);
        using var http = new NodeHttp(broker.HttpUrl);
        Assert.Equal("ready\n", await http.Get("/health/ready"));
        await broker.Stop();
        Assert.Equal("STOPPING=1", await Next());

        async Task<string> Next()
        {
            var bytes = new byte[100];
            var count = await systemd.ReceiveAsync(bytes).WaitAsync(TimeSpan.FromSeconds(30));
            return Encoding.ASCII.GetString(bytes, 0, count);
        }
    }

    [Fact]
    public async Task A_taken_default_port_is_a_warning_and_a_taken_chosen_port_an_error()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        var listener = $"listeners=PLAINTEXT://{new LoopbackNetwork().AddressOf(1)}:{port - 2_000}";

        await using var broker = await BrokerProcess.Start(listener, "http.listener=");
        using var folder = new TemporaryFolder();
        var refused = await ClientProgram.Run(TestbedProgram.Start(
        [
            TestbedProgram.AnyPort, $"log.dirs={folder.PathOf("d")}",
            $"http.listener=http://127.0.0.1:{port}",
        ]));

        Assert.True(await broker.Says($"warning: http.listener: 127.0.0.1:{port}", TimeSpan.FromSeconds(30)));
        Assert.Contains($"error: http.listener: 127.0.0.1:{port} cannot be bound", refused.Errors);
        Assert.Equal(1, refused.ExitCode);
        Assert.False(Directory.Exists(folder.PathOf("d")));
    }

    private static async Task<ClientRun> Run(BrokerProcess broker, params string[] arguments) =>
        (await ClientProgram.Run(TestbedProgram.Run([.. arguments, "--bootstrap-server", broker.Bootstrap])))
            .Succeeded(broker);
}
