using System;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Testing.Processes.Launchers;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>`testbed test` with a service behind `podman run`.</summary>
public sealed class ContainerTests : IDisposable
{
    private static readonly string Orders = $"orders={TestedWorker.Orders}";

    private readonly PodmanImage _image = new();
    private readonly TestedWorker _test = new();

    public void Dispose()
    {
        _image.Dispose();
        _test.Dispose();
    }

    [FactWith(Need.Podman)]
    public async Task Each_signal_reaches_a_container_in_a_script()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = $"{((IPEndPoint)listener.LocalEndpoint).Port}";
        var service = _test.Save("service.sh", """
            trap 'echo TERM >&3' TERM
            touch "$0.seen"
            exec 3<>/dev/tcp/127.0.0.1/$PORT
            while :; do sleep 0.1; done
            """);
        var script = _test.Save("start.sh", $"{_image.Run("-it --name fixed --user 1234")} bash {service}");
        using (var program = new LaunchedProgram(["sh", script], new() { ["PORT"] = port }, _test.Folder))
        {
            using var socket = await Deadline.Of(listener.AcceptSocketAsync());
            using var lines = new StreamReader(new NetworkStream(socket));
            Assert.True(File.Exists($"{service}.seen"));
            Assert.True(program.Has(SocketOwners.PeerOf(socket)!));
            Assert.False(program.Has("socket:[1]"));

            program.Signal("STOP");
            Assert.Equal("paused", _image.States);
            program.Signal("CONT");
            program.Signal("TERM");
            Assert.Equal("TERM", await Deadline.Of(lines.ReadLineAsync()));
            program.Signal("KILL");
            Assert.Null(await Deadline.Of(lines.ReadLineAsync()));
        }
        Assert.Equal("", _image.States);
    }

    [FactWith(Need.Podman)]
    public void A_frozen_container_is_removed()
    {
        using (var program = new LaunchedProgram(Words($"{_image.Run("--rm")} sleep 600"), [], _test.Folder))
        {
            AwaitStates("running");
            program.Signal("STOP");
        }
        Assert.Equal("", _image.States);
    }

    [FactWith(Need.Podman)]
    public void A_kill_during_the_start_leaves_no_process()
    {
        // This runtime never finishes the creation of the container.
        var created = Path.Join(_test.Folder, "created");
        var runtime = _test.Save("runtime", $"""
            #!/bin/sh
            case " $* " in *" create "*) echo $$ > {created}; exec sleep 600 ;; esac
            """);
        ProcessRun.WaitFor(new("chmod", ["+x", runtime])).Succeeded();
        var words = Words($"{_image.Run()} true");

        using (new LaunchedProgram(["podman", "--runtime", runtime, .. words[1..]], [], _test.Folder))
        {
            Deadline.BlockUntil(() => File.Exists(created) ? File.ReadAllText(created) : "", it => it != "");
        }

        Assert.False(Directory.Exists($"/proc/{File.ReadAllText(created).Trim()}/cwd"));
        Assert.Equal("", _image.States);
    }

    [FactWith(Need.Podman)]
    public async Task No_container_outlives_a_killed_command()
    {
        await using var test =
            _test.Start(["--input", Orders, "--timeout", "600", "--", .. Words($"{_image.Run()} sleep 600")]);
        Deadline.BlockUntil(() => _image.States, static it => it.Contains("running"));

        test.Signal(UnixSignal.Kill);

        AwaitStates("");
    }

    [TheoryWith(Need.Podman | Need.KafkaPython | Need.Long)]
    [InlineData("consumer.commit(); send()", 1)]
    [InlineData("send(); consumer.commit()", 0)]
    public async Task A_kill_shows_an_early_commit(string steps, int exitCode)
    {
        var worker = $"""
            import os, kafka
            at = dict(bootstrap_servers=os.environ["KAFKA_BROKERS"])
            consumer = kafka.KafkaConsumer("orders", group_id="g", enable_auto_commit=False, **at)
            producer = kafka.KafkaProducer(**at, acks='all')
            send = lambda: producer.send("out", message.value).get()
            for message in consumer: {steps}
            """;
        string[] replay = ["--replay", "burst:all:kill,1,before,produce,out,1,0", "--runs", "1"];
        string[] command = [.. Words(_image.Run("--rm")), TestedWorker.Python, "-c", worker];

        var result = await _test.Run(exitCode, ["--input", Orders, .. replay, "--", .. command]);

        Assert.Equal(exitCode == 0 ? "" : "lost", $"{result["failure"]?["kind"]}");
        Assert.Equal("", _image.States);
    }

    private static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private void AwaitStates(string states) => Deadline.BlockUntil(() => _image.States, it => it == states);
}
