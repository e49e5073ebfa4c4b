using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Tests.Engine.Node.Extremes;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Sends extreme requests to a node with the heap of a container of 512 MiB.</summary>
public sealed class ExtremeRequestTests(ITestOutputHelper output)
{
    private const int RoundsMin = 10;

    [Fact]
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
            Assert.InRange(client.SucceededApiCount, 45, int.MaxValue);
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

    private async Task Run(ExtremeClient client, BrokerProcess broker)
    {
        var (time, minutes) = (Stopwatch.StartNew(), Variable("EXTREME_MINUTES") ?? 0);
        try
        {
            for (var round = 0; round < RoundsMin || time.Elapsed.TotalMinutes < minutes; round++)
            {
                client.SendRound();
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
