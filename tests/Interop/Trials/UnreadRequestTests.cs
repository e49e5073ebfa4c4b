using System;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>`testbed test` gives no verdict if a stub or a relay cannot do its job.</summary>
public sealed class UnreadRequestTests : IDisposable
{
    /// <summary>Runs its first argument at its start, and its second for each order that it copies.</summary>
    private const string Copier = """
        import os, socket, struct, sys, time
        from confluent_kafka import Consumer, Producer
        def send(data):
            with socket.create_connection(("127.0.0.1", os.environ["PORT_OF_SERVER"])) as link:
                link.sendall(data)
                time.sleep(0.3)
        def greet_mongo():
            body = b"\0" * 5 + b"\x10\0\0\0\x10hello\0\1\0\0\0\0"
            send(struct.pack("<4i", 16 + len(body), 1, 0, 2013) + body)
        exec(sys.argv[1])
        brokers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
        producer = Producer(brokers)
        consumer = Consumer({**brokers, "group.id": "g", "enable.auto.commit": False})
        consumer.subscribe(["orders"])
        while True:
            if (message := consumer.poll(0.1)) and not message.error():
                exec(sys.argv[2])
                producer.produce("out", message.value(), on_delivery=lambda error, _: error and os._exit(1))
                producer.flush()
                consumer.commit(message, asynchronous=False)
        """;

    private const string Tls = @"send(b'\x16\3\1\0\0')";

    private readonly TestedWorker _test = new();

    public void Dispose() => _test.Dispose();

    [TheoryWith(Need.ConfluentPython)]
    [InlineData("--http", @"send(b'GET /i/_search?q=a HTTP/1.1\r\nHost: a\r\n\r\n')", "_search?q=a to")]
    [LongData("--http", "", "has sent no request to server")]
    [LongData("--relay", Tls, "are encrypted")]
    [LongData("--relay", @"send(b'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')", "use HTTP/2")]
    [LongData("--relay", "greet_mongo()", "directConnection=true")]
    public async Task The_test_says_why_it_has_no_verdict(string flag, string forOrder, string words) =>
        Assert.Contains(words, await Run(2, flag, "", forOrder, "--faults", "fail"));

    [TheoryWith(Need.Long | Need.ConfluentPython)]
    [InlineData("--http", @"send(b'GET /settings HTTP/1.1\r\nHost: a\r\n\r\n')", "", "--faults fail")]
    [LongData("--http", "", "", "--faults fail --leave-out server")]
    [LongData("--relay", "", @"send(b'*1\r\n$4\r\nPING\r\n')", "--faults fail")]
    [LongData("--relay", "", Tls, "--faults drop-connections")]
    public Task A_sound_use_passes(string flag, string atStart, string forOrder, string flags) =>
        Run(0, flag, atStart, forOrder, flags.Split(' '));

    private async Task<string> Run(
        int code, string flag, string atStart, string forOrder, params string[] flags)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var result = await _test.Run(
            code,
            [
                "--input", $"orders={_test.Save("orders", "a\n")}", "--runs", "1", "--pause", "1", .. flags,
                flag, flag == "--http" ? "server" : $"server={server.LocalEndpoint}",
                "--env", "PORT_OF_SERVER={server.port}",
                "--", TestedWorker.Python, _test.Save("worker.py", Copier), atStart, forOrder,
            ]);
        return $"{result}";
    }
}
