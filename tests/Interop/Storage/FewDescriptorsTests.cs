using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>More connections, or more files, than the broker's process has descriptors for.</summary>
public sealed class FewDescriptorsTests
{
    private const int DescriptorsMax = 256;
    private const int ConnectionCount = 300;
    private const int PartitionCount = 300;
    private const int RecordCount = 5_000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    [FactWith(Need.DescriptorLimit | Need.ConfluentPython | Need.Kcat)]
    public async Task Idle_connections_take_no_descriptor_that_a_file_needs()
    {
        // Segments and checkpoints are new files all the time.
        await using var broker = await BrokerProcess.StartAt(
            static command => Limited(command, DescriptorsMax),
            $"num.partitions={BrokerFixture.PartitionCount}",
            "log.roll.ms=500",
            "log.flush.offset.checkpoint.interval.ms=100");
        await using var producer = new BusyProducer(broker, "written", isIdempotent: true);
        await producer.GetsAcknowledged(1_000);

        var idle = Connect(broker);
        await producer.GetsAcknowledged(10_000);
        idle.ForEach(static one => one.Dispose());

        // The broker may reject a client until it has accepted the closed connections of its backlog.
        (await ClientProgram.Run(Clients.KcatCommand(broker, "-L", "-E", "-m", "60"))).Succeeded(broker);
        await producer.FindsEverything();
        await Topics.Create(broker, "later", 8);
        Assert.Contains("ulimit -n", broker.Log);
        Assert.DoesNotContain("offline", broker.Log);
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    [FactWith(Need.Long | Need.DescriptorLimit | Need.Kcat)]
    public async Task A_broker_whose_logs_take_all_descriptors_lives_stops_and_goes_on_with_more()
    {
        var descriptorsMax = 4 * DescriptorsMax;
        await using var broker = await BrokerProcess.StartAt(command => Limited(command, descriptorsMax));
        await Topics.Create(broker, "many", PartitionCount);
        await broker.Stop();
        descriptorsMax = DescriptorsMax;
        await broker.Restart();
        var refused = await Assert.ThrowsAsync<ClientFailedException>(() => Topics.Create(broker, "more", 1));
        Assert.Contains("the limit for its file descriptors", refused.Message);
        await using var producer = ChildProcess.Start(Clients.KcatCommand(
            broker,
            ["-E", "-P", "-t", "many", "-X", "partitioner=random", "-X", "sticky.partitioning.linger.ms=0",
                "-X", "enable.idempotence=true"]));
        var records = string.Concat(Enumerable.Range(0, RecordCount).Select(static i => $"{i}\n"));
        await producer.Input.WriteAsync(Encoding.ASCII.GetBytes(records));
        producer.Input.Close();
        Assert.True(await broker.Says("waits for a file descriptor", Limit), broker.Log);

        Assert.Equal(0, (await broker.Stop()).ExitCode);
        descriptorsMax = 4 * DescriptorsMax;
        await broker.Restart();

        Assert.True(await producer.Ends(Limit), producer.ErrorText);
        Assert.True(producer.Result().ExitCode == 0, producer.ErrorText);
        var read = await ClientProgram.Run(Clients.KcatCommand(
            broker, "-C", "-t", "many", "-o", "beginning", "-e", "-q"));
        Assert.Equal(RecordCount, read.Succeeded(broker).Lines.Distinct().Count());
        Assert.DoesNotContain("offline", broker.Log);
    }

    internal static CommandLine Limited(CommandLine command, int descriptorsMax) => CommandLine.Of(
        "sh",
        ["-c", $"ulimit -n {descriptorsMax} && exec \"$@\"", "sh", command.Program, .. command.Arguments]);

    private static List<Socket> Connect(BrokerProcess broker)
    {
        var connections = new List<Socket>();
        for (var i = 0; i < ConnectionCount; i++)
        {
            var one = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            one.Connect(new IPEndPoint(IPAddress.Parse(broker.Host), broker.Port));
            connections.Add(one);
        }
        return connections;
    }
}
