using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using System.Xml.Linq;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// `testbed test` keeps its verdict true when runs overlap, a budget ends, or a file is used.
/// </summary>
public sealed class HonestVerdictTests : IDisposable
{
    /// <summary>
    /// Runs its first argument at its start, and its second for each order before it copies it.
    /// </summary>
    private const string Copier = """
        import os, socket, sys, threading, time
        from confluent_kafka import Consumer, Producer
        brokers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
        exec(sys.argv[1])
        producer = Producer(brokers)
        consumer = Consumer(
            {**brokers, "group.id": "g", "enable.auto.commit": False, "fetch.wait.max.ms": 50})
        consumer.subscribe(["orders"])
        def send(topic, value):
            producer.produce(topic, value, on_delivery=lambda error, _: error and os._exit(1))
            producer.flush()
        while True:
            message = consumer.poll(0.1)
            if message and not message.error():
                value = message.value()
                exec(sys.argv[2])
                send("out", value)
                consumer.commit(message, asynchronous=False)
        """;

    private const string CommitsFirst = "consumer.commit(message, asynchronous=False)";

    private readonly TestedWorker _test = new();
    private string _orders = "a\n";

    public void Dispose() => _test.Dispose();

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_write_after_the_end_of_the_baselines_gives_no_verdict()
    {
        const string Late = "threading.Timer(10, send, args=['late', value]).start()";

        var (result, _) = await Copy(2, "", Late, "--faults", "refuse", "--timeout", "15");

        Assert.Contains("to late only in a run that waited for 15 s", $"{result["error"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task The_runs_of_a_service_with_its_own_port_take_turns()
    {
        var (_, said) =
            await Copy(0, "s = socket.create_server(('127.0.0.1', 0))", "", "--runs", "2", "--pause", "1");

        Assert.Contains("The runs take turns, because the service listens at port", said);
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_group_that_changes_with_each_start_is_named()
    {
        const string AtStart = "Plain = Consumer; "
            + "Consumer = lambda settings: Plain({**settings, 'group.id': f'g{os.getpid()}'})";

        var (result, _) = await Copy(0, AtStart, "", "--runs", "1", "--faults", "refuse", "--pause", "1");

        var risk = Assert.Single(result["risks"]!.AsArray())!;
        Assert.Matches(@"another group at each start: g\d+, and then g\d+", $"{risk["message"]}");
        Assert.Contains("--replay 'burst:all@", $"{risk["replay"]}");
    }

    /// <summary>No file is ever open, so only the failure shows that the folder is shared.</summary>
    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Runs_that_share_a_hidden_folder_keep_their_pass()
    {
        var pids = Directory.CreateDirectory(Path.Join(_test.Folder, "pids")).FullName;
        var spoils = $"""
            time.sleep(1)
            if sum(os.path.exists('/proc/' + pid + '/cwd') for pid in os.listdir('{pids}')) > 1: value = b'x'
            """;

        var (result, said) = await Copy(
            0, $"os.mkdir('{pids}/' + str(os.getpid()))", spoils, "--runs", "3", "--faults", "refuse");

        Assert.Contains("begins again as with --jobs 1", said);
        Assert.Contains("only beside other runs", $"{result["notShown"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_service_that_starts_at_the_end_is_told_so()
    {
        const string AtEnd = """
            class Consumer(Consumer):
                def subscribe(self, topics):
                    def seek(_, partitions):
                        for it in partitions: it.offset = -1
                        self.assign(partitions)
                    super().subscribe(topics, on_assign=seek)
            """;
        string[] replay = ["--replay", "burst:all:kill,1,before,produce,out,1,0", "--runs", "1"];

        var (result, _) = await Copy(1, AtEnd, "", [.. replay, "--pause", "1"]);

        Assert.Contains("has begun to read orders-0 at offset 1", $"{result["failure"]!["message"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_budget_ends_the_search_with_a_verdict_on_what_ran()
    {
        string[] flags = ["--runs", "100000", "--budget", "45", "--faults", "refuse", "--partitions", "1"];

        var (result, _) = await Copy(0, "", "", [.. flags, "--jobs", "1", "--pause", "1"]);

        Assert.Contains("because the budget of 45 s has ended", $"{result["notShown"]![0]}");
    }

    /// <summary>The survivor of a failed write could retry, so its run waits for the whole timeout.</summary>
    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("lost:out", 0)]
    [InlineData("wrong", 2)]
    public async Task A_budget_that_ends_while_a_result_is_missing_passes_only_an_accepted_loss(
        string accepted, int exitCode)
    {
        const string IgnoresErrors = "send = lambda *sent: (producer.produce(*sent), producer.flush())";
        string[] flags = ["--budget", "60", "--timeout", "600", "--faults", "fail,refuse", "--runs", "3"];

        var (result, _) = await Copy(exitCode, "", IgnoresErrors, [.. flags, "--accept", accepted]);

        Assert.Contains("the budget of 60 s has ended", $"{result["error"]}{result["notShown"]}");
    }

    [Fact]
    public async Task A_budget_that_ends_before_any_fault_is_no_pass()
    {
        var result = await _test.Run(2, "--budget", "1", "--", "sleep", "600");

        Assert.Contains("before any run with a fault did", $"{result["error"]}");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task A_saved_failure_is_found_again_after_its_input_has_left_the_file()
    {
        const string Secret = "Zq04-horse-battery";
        string[] flags = ["--env", $"DB_PASSWORD={Secret}", "--pause", "1", "--faults", "kill"];
        const string Hasty = $"if value == b'a': {CommitsFirst}";
        await Copy(1, "", Hasty, flags);
        var saved = Directory.GetFiles(Path.Join(_test.Folder, "saved"), "*", SearchOption.AllDirectories);

        _orders = "b\nc\n";
        var (again, _) = await Copy(1, "", Hasty, flags);

        Assert.DoesNotContain(Secret, await File.ReadAllTextAsync(Assert.Single(saved)));
        Assert.Contains($"--replay {saved[0]} ", $"{again["failure"]!["replay"]}");
        await Copy(1, "", Hasty, "--replay", saved[0], "--pause", "1", "--runs", "1");
    }

    [FactWith(Need.Long | Need.ConfluentPython)]
    public async Task Each_test_of_a_file_has_its_own_verdict_and_cases()
    {
        _test.Save("worker.py", Copier);
        _test.Save("orders.txt", "a\nb\n");
        var file = _test.Save("testbed.yaml", $"""
            command: [{TestedWorker.Python}, worker.py, '', '{CommitsFirst}']
            input:
              orders: orders.txt
            replay: burst:all:kill,1,before,produce,out,1,0
            junit: report.xml
            tests:
              known:
                accept: lost:out:kill    # the team will mend this
                runs: 1
              strict:
                runs: 1
            """);

        var tests = (await _test.Run(1, "--file", file))["tests"]!;

        Assert.Equal(["passed", "failed"], tests.AsArray().Select(static it => $"{it!["result"]}"));
        Assert.Equal("lost:out:kill", $"{tests[0]!["accepted"]![0]!["accept"]}");
        Assert.Contains("test strict --replay", $"{tests[1]!["failure"]!["replay"]}");
        Assert.Equal(
            ["known system-out", "kill skipped", "strict failure", "kill failure"],
            XDocument.Load(Path.Join(_test.Folder, "report.xml")).Descendants("testcase")
                .Select(static it => $"{it.Attribute("name")!.Value} {it.Elements().Single().Name}"));
    }

    private async Task<(JsonNode Result, string Said)> Copy(
        int exitCode, string atStart, string atOrder, params string[] flags)
    {
        string[] command = [TestedWorker.Python, _test.Save("worker.py", Copier), atStart, atOrder];
        var orders = _test.Save("orders.txt", _orders);
        await using var test =
            _test.Start(["--input", $"orders={orders}", .. flags, "--", .. command]);
        Assert.True(await test.Ends(TimeSpan.FromMinutes(10)), test.ErrorText);
        Assert.True(test.Result().ExitCode == exitCode, test.OutputText + test.ErrorText);
        return (JsonNode.Parse(test.OutputText)!, test.ErrorText);
    }
}
