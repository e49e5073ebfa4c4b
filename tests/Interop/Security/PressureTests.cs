using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Slow, silent and numerous connections do not keep a node from serving another client.</summary>
[Collection(nameof(SecureTests))]
public sealed class PressureTests(SecureFixture fixture, ITestOutputHelper output)
{
    private const string Crowd = "127.0.0.2";
    private const int CrowdSize = 3_000;
    private const int RecordBytes = 900_000;
    private const int RecordCount = 10;

    private static readonly string Alice = $"\0alice\0{Login.PasswordOf("alice")}";
    private static readonly byte[] HalfHello = [22, 3, 1, 0x3F, 0, 1, .. new byte[8_000]];
    private static readonly byte[] HugeHello = [22, 3, 1, 1, 6, 1, 1, 0xFF, 0, 3, 3, .. new byte[256]];
    private static readonly byte[] UnfinishedFrame = [.. RawClient.Int32(500_000), .. new byte[100_000]];

    [Fact]
    public Task Slow_reader_gets_large_fetches_intact() => ReadSlowly(fixture.Node);

    [FactWith(Need.Long)]
    public Task Slow_reader_gets_large_fetches_intact_with_pipelines() =>
        ReadSlowlyAndLogIn("socket.transport=pipelines");

    [Fact]
    public Task Slow_reader_gets_large_fetches_intact_with_network_shards() =>
        ReadSlowlyAndLogIn("num.network.shards=2", "shard.placement=random");

    [Theory]
    [InlineData("SASL_PLAINTEXT", "00100000")]                // a frame above sasl.server.max.receive.size
    [InlineData("SASL_PLAINTEXT", "1603010200010001fc0303")]  // TLS
    [InlineData("SASL_PLAINTEXT", "0000000e0003000000000000000000000000")]    // Metadata
    [InlineData("SASL_SSL", "0000000a00120000000000000000")]  // ApiVersions without TLS
    [InlineData("SASL_SSL", "16030100050102030405")]          // a damaged ClientHello
    public async Task Wrong_bytes_before_the_login_close_only_their_connection(string listener, string hex)
    {
        using var client = await RawClient.Connect(fixture.Node, listener);
        await client.Send(Convert.FromHexString(hex));
        await client.Closed().WaitAsync(TimeSpan.FromSeconds(8));    // before the limit for a login
        await LogIn(fixture.Node);
    }

    [Fact]
    public async Task A_peer_without_a_certificate_has_the_limits_of_a_login_until_its_first_request()
    {
        using var stalled = await RawClient.ConnectTls(fixture.Node, "NARROW");
        await stalled.Send(UnfinishedFrame);

        await stalled.Closed().WaitAsync(TimeSpan.FromSeconds(30));
        await LogIn(fixture.Node);
    }

    [Fact]
    public async Task Only_128_handshakes_may_wait_within_a_message()
    {
        using var other = await RawClient.Connect(fixture.Node, "SASL_SSL");
        await other.Send(HugeHello);
        var otherClosed = other.Closed();
        var crowd = await Task.WhenAll(
            Enumerable.Range(0, 140).Select(_ => Join(fixture.Node, "huge ClientHello")));

        // The limit for a login would close the older connection first.
        await Task.WhenAny(crowd.Select(static one => one!.Closed()));
        await LogIn(fixture.Node);
        Assert.False(otherClosed.IsCompleted);
        Array.ForEach(crowd, static one => one!.Dispose());
    }

    [LongTheory]
    [InlineData("silent")]
    [InlineData("half a ClientHello")]
    [InlineData("huge ClientHello")]
    [InlineData("handshake without a login")]
    [InlineData("unfinished frame")]
    public async Task Crowd_from_one_address_is_closed_while_another_client_is_served(string kind)
    {
        await using var node = await SecureNodes.Start(1);
        using var steady = await RawClient.ConnectTls(node, "SASL_SSL");
        Assert.True(await steady.LogIn("PLAIN", Alice));
        await Measure("before", node, steady, Task.Delay(1_000));
        var crowd = new List<RawClient>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = 64 };
        var gathering = Parallel.ForAsync(0, CrowdSize, options, async (_, _) =>
        {
            if (await Join(node, kind) is { } client)
            {
                lock (crowd)
                {
                    crowd.Add(client);
                }
            }
        });
        await Measure($"{kind}, connecting", node, steady, gathering);
        var closing = Task.WhenAll(crowd.Select(static one => one.Closed()));
        await Measure("until all are closed", node, steady, closing);
        crowd.ForEach(static one => one.Dispose());
        Assert.InRange(node.Log.Count(static letter => letter == '\n'), 0, 100);
    }

    private async Task ReadSlowlyAndLogIn(params string[] settings)
    {
        await using var node = await SecureNodes.Start(1, settings);
        await ReadSlowly(node);
        foreach (var login in SecureFixture.Accepted(node))
        {
            Assert.Equal("ok", await ConfluentLogin.Try(login));
        }
    }

    private static async Task LogIn(SecureNodes node)
    {
        using var client = await RawClient.ConnectTls(node, "SASL_SSL");
        Assert.True(await client.LogIn("PLAIN", Alice));
    }

    private static async Task<RawClient?> Join(SecureNodes node, string kind)
    {
        var listener = kind == "unfinished frame" ? "SASL_PLAINTEXT" : "SASL_SSL";
        RawClient? client = null;
        try
        {
            client = kind == "handshake without a login"
                ? await RawClient.ConnectTls(node, listener, from: Crowd)
                : await RawClient.Connect(node, listener, Crowd);
            await client.Send(kind switch
            {
                "half a ClientHello" => HalfHello,
                "huge ClientHello" => HugeHello,
                "unfinished frame" => UnfinishedFrame,
                _ => [],
            });
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
            // The node has already closed the connection.
        }
        return client;
    }

    private static long MemoryMb(SecureNodes node)
    {
        using var process = Process.GetProcessById(node.Nodes[0].ProcessId);
        return process.WorkingSet64 >> 20;
    }

    /// <summary>Fetch v4 of a topic's partition 0 from offset 0, with room for all its records.</summary>
    private static byte[] Fetch(string topic) => RawClient.Request(1, 4,
    [
        .. RawClient.Int32(-1), .. new byte[8], .. RawClient.Int32(int.MaxValue), 0,
        .. RawClient.Int32(1), .. RawClient.Text(topic),
        .. RawClient.Int32(1), .. new byte[12], .. RawClient.Int32(int.MaxValue),
    ]);

    private async Task ReadSlowly(SecureNodes node)
    {
        const int Fetches = 12;
        var value = RandomNumberGenerator.GetBytes(RecordBytes);
        var settings = node.At("SASL_SSL", "PLAIN").Librdkafka;
        using (var producer = new ProducerBuilder<Null, byte[]>(settings).Build())
        {
            await Task.WhenAll(Enumerable.Range(0, RecordCount)
                .Select(_ => producer.ProduceAsync("large", new() { Value = value })));
        }
        using var plain = await RawClient.Connect(node, "PLAINTEXT");
        var expected = await plain.Ask(Fetch("large"));
        Assert.Equal(RecordCount, expected.AsSpan().Count(value));

        using var slow = await RawClient.ConnectTls(node, "SASL_SSL");
        Assert.True(await slow.LogIn("PLAIN", Alice));
        var beforeMb = MemoryMb(node);
        await slow.Send([.. Enumerable.Repeat(Fetch("large"), Fetches).SelectMany(static bytes => bytes)]);
        await Task.Delay(300);
        await LogIn(node);
        var (grownMb, since) = (MemoryMb(node) - beforeMb, Stopwatch.StartNew());
        for (var i = 0; i < Fetches; i++)
        {
            Assert.True((await slow.Receive()).SequenceEqual(expected));
        }
        var unreadMb = Fetches * expected.Length >> 20;
        output.WriteLine($"{unreadMb} MB unread took {grownMb} MB; read in {since.ElapsedMilliseconds} ms");
        Assert.True(grownMb < unreadMb / 2, $"the node has grown by {grownMb} MB");
    }

    /// <summary>Times requests on an open connection, and new logins, until the task has ended.</summary>
    private async Task Measure(string phase, SecureNodes node, RawClient steady, Task until)
    {
        var (since, memoryMb) = (Stopwatch.StartNew(), 0L);
        using var process = Process.GetProcessById(node.Nodes[0].ProcessId);
        var busyBefore = process.TotalProcessorTime;
        var times = await Task.WhenAll(
            Times(() => steady.Ask(RawClient.ApiVersions)), Times(() => LogIn(node)));
        await until;
        process.Refresh();
        var busy = process.TotalProcessorTime - busyBefore;
        output.WriteLine($"{phase}: {since.Elapsed.TotalSeconds:F1} s, {busy.TotalSeconds:F1} s busy, "
            + $"{memoryMb} MB; request {times[0]}; login {times[1]}");

        async Task<string> Times(Func<Task> step)
        {
            var all = new List<double>();
            do
            {
                var began = Stopwatch.GetTimestamp();
                await step();
                all.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
                memoryMb = Math.Max(memoryMb, MemoryMb(node));
                await Task.Delay(20);
            }
            while (!until.IsCompleted);
            all.Sort();
            return $"median {all[all.Count / 2]:F1} ms, longest {all[^1]:F0} ms";
        }
    }
}
