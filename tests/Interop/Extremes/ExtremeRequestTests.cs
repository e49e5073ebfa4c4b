using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Tests.Engine.Node.Extremes;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Sends extreme requests to a node with the heap of a container of 512 MiB.</summary>
public sealed class ExtremeRequestTests(ITestOutputHelper output)
{
    private const int Rounds = 10;
    private const int SucceededApisMin = 45;

    private static readonly string[]? Apis = Environment.GetEnvironmentVariable("EXTREME_APIS")?.Split(',');

    [LongFact]
    public async Task No_well_formed_request_stops_the_node_or_its_next_start()
    {
        var port = KafkaPort.Free(nodeCount: 2);
        await using var broker = await BrokerProcess.StartAt(Limited,
        [
            .. PermissionProbe.Settings("127.0.0.1", port, port + KafkaPort.ControllerDistance),
            $"node.id={OrdinaryValues.NodeId}", "super.users=User:ANONYMOUS;User:guest",
            "group.initial.rebalance.delay.ms=0", "log.cleaner.backoff.ms=500",
            "log.retention.check.interval.ms=5000", "auto.create.topics.enable=true",
        ]);

        using (var client = new ExtremeClient(Variable("EXTREME_SEED") ?? 1, port))
        {
            await Run(client, broker);
            Assert.InRange(client.SucceededApiCount, Apis is null ? SucceededApisMin : 1, int.MaxValue);
        }

        using (var process = Process.GetProcessById(broker.ProcessId))
        {
            output.WriteLine($"at most {process.PeakWorkingSet64 >> 20} MiB were resident");
        }
        await broker.Kill();
        await broker.Restart();
        Assert.Equal(0, (await broker.Stop(TimeSpan.FromMinutes(5))).ExitCode);
        Assert.DoesNotContain(
            broker.Log.Split('\n'),
            static line => line.Contains("a bug in") || line.Contains("more memory than"));
    }

    [LongFact]
    public async Task A_client_that_fills_the_heap_with_state_is_refused_and_the_node_starts_again()
    {
        await using var broker =
            await BrokerProcess.StartAt(Limited, "transaction.state.log.num.partitions=1");
        var accepted = 0;
        using (var socket = new FrameSocket(broker.Port))
        {
            socket.Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "a", KeyType = 1 }, 3);
            while (!broker.Log.Contains("has reached the limit for a node with a heap of 384 MiB"))
            {
                accepted += TryInit(socket, accepted) ? 1 : 0;
            }
        }
        Assert.InRange(accepted, 1_500, 3_000);    // each id takes 64 KB

        await broker.Kill();
        await broker.Restart();

        using var again = new FrameSocket(broker.Port);
        Assert.True(SpinWait.SpinUntil(() => TryInit(again, 0), TimeSpan.FromMinutes(2)), broker.Log);
    }

    private static bool TryInit(FrameSocket socket, int number)
    {
        var id = $"{number}".PadRight(32_000, 't');
        var request = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 1_000 };
        return socket.Ask<InitProducerIdResponse>(request, 4).ErrorCode == ErrorCode.None;
    }

    private async Task Run(ExtremeClient client, BrokerProcess broker)
    {
        var (time, minutes) = (Stopwatch.StartNew(), Variable("EXTREME_MINUTES") ?? 0);
        try
        {
            for (var round = 0; round < Rounds || time.Elapsed.TotalMinutes < minutes; round++)
            {
                client.SendRound(Apis);
            }
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            await broker.Says("Exception", TimeSpan.FromSeconds(10));
            Assert.Fail($"{error.Message}\n{string.Join('\n', broker.Log.Split('\n').TakeLast(5))}");
        }
        finally
        {
            output.WriteLine(string.Join('\n', client.Report));
        }
    }

    private static int? Variable(string name) => Environment.GetEnvironmentVariable(name) is { } text
        ? int.Parse(text, CultureInfo.InvariantCulture)
        : null;

    private static CommandLine Limited(CommandLine command) => command with
    {
        Environment = new Dictionary<string, string>(command.Environment)
        {
            ["DOTNET_GCHeapHardLimit"] = "0x18000000",
        },
    };
}
