using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>`testbed test` with unusual programs, inputs and servers.</summary>
public sealed class TestCommandTests : IDisposable
{
    /// <summary>Copies each order to "out", after it has run the Python statement in its argument.</summary>
    private const string Copier = """
        import os, socket, sys
        from kafka import KafkaConsumer, KafkaProducer
        brokers = os.environ["KAFKA_BROKERS"]
        consumer = KafkaConsumer("orders", bootstrap_servers=brokers, group_id="g", enable_auto_commit=False)
        producer = KafkaProducer(bootstrap_servers=brokers, acks="all")
        for message in consumer:
            value = message.value
            exec(sys.argv[1])
            if value:
                producer.send("out", value).get()
            consumer.commit()
        """;

    private const string KillAtFirstWrite = "burst:all:kill,1,before,produce,out,1,0";

    private static readonly string Orders = $"orders={TestedWorker.Orders}";

    private readonly TestedWorker _test = new();

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData("sleep 600", "has not connected to the broker at 127.0.0.1:")]
    [LongData("yes waiting", "Last log lines:\n  waiting")]
    [LongData(
        "echo no licence; exit 3",
        "exited with code 3 before it had connected to the broker.\n\nLast log lines:\n  no licence")]
    public async Task A_program_that_never_connects_cannot_be_tested(string script, string words)
    {
        var result = await _test.Run(2, "--input", Orders, "--timeout", "3", "--", "sh", "-c", script);

        Assert.Contains(words, $"{result["error"]}");
    }

    [FactWith(Need.KafkaPython)]
    public async Task A_service_that_writes_nothing_does_not_pass() =>
        Assert.Contains(
            "nothing to compare", $"{(await Copy(2, "a\n", "value = None", "--pause", "1"))["error"]}");

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_dump_that_keeps_the_rows_of_the_run_before_does_not_pass()
    {
        var rows = _test.Save("rows", "");

        var result =
            await Copy(
                2, "a\n", $"open('{rows}', 'wb').write(value)", "--dump", $"cat {rows}", "--pause", "1");

        Assert.Contains("Empty its tables with --before", $"{result["error"]}");
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_service_is_set_up_after_its_start_and_its_heartbeats_are_left_out()
    {
        const string Beats = """
            import threading, time
            open(os.environ['TESTBED_DIR'] + '/tenant')
            def beat():
                while True: producer.send('beats', b'%f' % time.time()); time.sleep(0.1)
            threading.Thread(target=beat).start()
            """;
        string[] flags = ["--after-start", "touch {dir}/tenant", "--leave-out", "beats", "--pause", "1"];

        var result = await Copy(0, "a\n", Beats, [.. flags, "--runs", "1"]);

        Assert.Equal("out", $"{Assert.Single(result["compared"]!.AsArray())!["topic"]}");
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task The_start_of_a_job_without_inputs_is_no_pause()
    {
        const string Job = """
            import kafka, os, sys, time
            if not os.path.exists(sys.argv[2]): open(sys.argv[2], 'w'); time.sleep(4)
            kafka.KafkaProducer(bootstrap_servers=sys.argv[1], acks='all').send('out', b'a').get()
            """;
        string[] command = [TestedWorker.Python, "-c", Job, "{bootstrap}", Path.Join(_test.Folder, "warm")];

        var result = await _test.Run(0, ["--pause", "1", "--runs", "1", "--", .. command]);

        Assert.Equal(1, (int)result["compared"]![0]!["records"]!);
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_service_that_parks_all_inputs_does_not_pass()
    {
        const string Parks = "producer.send('orders.DLT', value).get(); value = None";

        var parked = await Copy(2, "a\n", Parks, "--pause", "1");
        Assert.Contains("dead-lettered all inputs", $"{parked["error"]}");
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_service_that_needs_one_partition_passes_with_a_risk()
    {
        string[] flags = ["--runs", "4", "--jobs", "2", "--faults", "refuse", "--pause", "1"];

        var result = await Copy(0, "a\nb\n", "value += b' %d' % message.offset", flags);

        Assert.Contains("With 3 partitions, worker has other results", $"{result["risks"]}");
        Assert.Contains("no fault met more than one partition", $"{result["notShown"]}");
        Assert.Equal(4, result["runs"]!.AsArray().Count);
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_file_from_Windows_and_endless_output_do_no_harm()
    {
        const string Check = "assert value in (b'one', b'two'), value; os.system('yes &')";

        var result =
            await Copy(0, "\uFEFFone\r\n\r\ntwo\r\n", Check, "--replay", KillAtFirstWrite, "--runs", "1");

        Assert.Equal(2, (int)result["compared"]![0]!["records"]!);
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_write_after_a_pause_is_seen_and_hit_with_an_input_that_has_a_key()
    {
        const string Late = "assert message.key == b'k'; consumer.commit(); __import__('time').sleep(3)";
        string[] replay = ["--replay", KillAtFirstWrite, "--runs", "1"];
        string[] schema = ["--schema", $"typo-key={_test.Save("key.avsc", "\"string\"")}"];

        var result = await Copy(1, "k:1\n", Late, [.. replay, .. schema, "--key-separator", ":"]);

        Assert.Contains("A record is lost: out lacks", $"{result["failure"]!["message"]}");
        Assert.Contains("typo is no input", $"{result["warnings"]}");
    }

    [FactWith(Need.Long | Need.KafkaPython)]
    public async Task A_stuck_service_fails_with_its_last_log_lines()
    {
        const string Locks = "p = os.environ['TESTBED_DIR'] + '/lock'\n"
            + "if os.path.exists(p): print('the lock is taken'); sys.exit(1)\nopen(p, 'w')";

        var failure = (await Copy(1, "a\n", Locks, "--replay", KillAtFirstWrite, "--runs", "1"))["failure"]!;

        Assert.Equal("stuck", $"{failure["kind"]}");
        Assert.Contains("the lock is taken", $"{failure["log"]}");
    }

    [FactWith(Need.KafkaPython)]
    public async Task A_relay_loses_the_response_of_a_server_and_the_check_notices()
    {
        var rows = _test.Save("rows", "");
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                using var client = await server.AcceptTcpClientAsync();
                await File.AppendAllTextAsync(
                    rows, await new StreamReader(client.GetStream()).ReadLineAsync() + "\n");
                await client.GetStream().WriteAsync("ok"u8.ToArray());
            }
        });
        const string Inserts = "s = socket.create_connection(('127.0.0.1', os.environ['DB'])); "
            + "s.send(b'INSERT ' + value + b'\\n'); assert s.recv(2); value = None";

        string[] relay = ["--relay", $"db={server.LocalEndpoint}", "--env", "DB={db.port}"];
        string[] hooks = ["--before", $": > {rows}", "--check", $"test $(grep -c INSERT {rows}) = 1"];
        string[] fault =
            ["--replay", "burst:all:lose-response,1,before,server-command,db,1,0", "--runs", "1"];

        var result = await Copy(1, "a\n", Inserts, [.. relay, .. hooks, .. fault, "--pause", "1"]);

        Assert.Equal("check", $"{result["failure"]!["kind"]}");
        Assert.Contains(
            "the response was lost when worker sent INSERT a to db", $"{result["failure"]!["story"]}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_process_outlives_the_command(bool isKilled)
    {
        var ids = Path.Join(_test.Folder, "ids");
        var script = $"sleep 600 & echo $! >> {ids}; setsid sleep 600 & echo $! >> {ids}; "
            + $"sh -c 'echo $$ >> {ids}; exec sleep 600'";
        await using var test = _test.Start("--input", Orders, "--timeout", "600", "--", "sh", "-c", script);
        await Until(() => File.Exists(ids) && File.ReadAllLines(ids).Length == 3);

        test.Signal(isKilled ? UnixSignal.Kill : UnixSignal.Terminate);

        Assert.True(await test.Ends(TimeSpan.FromMinutes(1)));
        await Until(() => !File.ReadLines(ids).Any(static id => Directory.Exists($"/proc/{id}/cwd")));
    }

    private static async Task Until(Func<bool> isSo)
    {
        for (var left = 1_200; !isSo(); left--)
        {
            Assert.True(left > 0);
            await Task.Delay(100);
        }
    }

    private Task<JsonNode> Copy(int exitCode, string input, string statement, params string[] flags)
    {
        string[] command = [TestedWorker.Python, _test.Save("worker.py", Copier), statement];
        var file = _test.Save("input", input);
        return _test.Run(exitCode, ["--input", $"orders={file}", .. flags, "--", .. command]);
    }
}
