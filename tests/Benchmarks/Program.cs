using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using BenchmarkDotNet.Running;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>Runs one of the measurements, or the benchmarks of BenchmarkDotNet.</summary>
public static class Program
{
    private const string Help = """
        Usage: dotnet run -c Release --project tests/Benchmarks -- ARGUMENTS

          figures TESTBED        Measures docs/figures.md on clusters that it starts. See `figures --help`.
          log [DIR]              Measures a partition's log on the disk of DIR, or of the temporary folder.
          groups HOST:PORT [MEMBERS] [PARTITIONS]
                                 Measures how long groups take to rebalance.
          transactions HOST:PORT [COUNT] [PRODUCERS] [PID...]
                                 Measures the latency of transactions, and the brokers' processor time.
          growth PARTITIONS_PER_TOPIC BROKERS...
                                 Measures the metadata of large simulated clusters.

        For the next commands, the variable CLIENT_CONFIG may name a file with the client's security settings.

          throughput HOST:PORT PID...
                                 Saturates single nodes in turn, and compares them with the first.
          requests|idle|failover HOST:PORT PID...
                                 Measures the brokers 1, 2 and so on. `failover` kills one.
          compare HOST:PORT PID HOST:PORT PID
                                 Compares the cost of requests on two single nodes.
          shares HOST:PORT PID...
                                 Compares the cost of an acknowledged record on single nodes.

        All other arguments go to BenchmarkDotNet. For example, --filter '*' runs all its benchmarks.

        """;

    private const string LogWord = "log";
    private const string GroupsWord = "groups";
    private const string TransactionsWord = "transactions";

    public static async Task Main(string[] args)
    {
        FigureSink print = BrokerMeasurement.Print;
        if (args is ["figures", ..])
        {
            System.Environment.ExitCode = await new FiguresCommand().Run(args);
            return;
        }
        if (args is [LogWord, ..])
        {
            await LogMeasurement.Run(args.Length > 1 ? args[1] : System.IO.Path.GetTempPath());
            return;
        }
        if (args is [GroupsWord, var bootstrap, ..])
        {
            await GroupMeasurement.Run(
                Address(bootstrap), Number(args, 2, 100), Number(args, 3, 1_000), print);
            return;
        }
        if (args is [TransactionsWord, var broker, ..])
        {
            var brokers = Processes([.. args.Skip(4)]);
            await TransactionMeasurement.Run(
                Address(broker), Number(args, 2, 1_000), Number(args, 3, 1), brokers, print);
            return;
        }
        if (args is [("requests" or "idle" or "failover") and var what, var address, _, ..])
        {
            await BrokerMeasurement.Run(what, Address(address), Processes(args[2..]));
            return;
        }
        if (args is ["growth", var partitionsPerTopic, _, ..])
        {
            GrowthMeasurement.Run(int.Parse(partitionsPerTopic), args[2..].Select(int.Parse));
            return;
        }
        if (args is ["compare", var first, var firstId, var second, var secondId])
        {
            var nodes = Processes([firstId, secondId]);
            await BrokerMeasurement.Compare([Address(first), Address(second)], nodes);
            return;
        }
        if (args is ["throughput", _, _, ..] && args.Length % 2 == 1 && System.OperatingSystem.IsLinux())
        {
            ThroughputMeasurement.Run(Nodes(args[1..]));
            return;
        }
        if (args is ["shares", _, _, ..] && args.Length % 2 == 1)
        {
            foreach (var (at, node) in Nodes(args[1..]))
            {
                await ShareMeasurement.Run(at, node, (name, value) => print($"{at}: {name}", value));
            }
            return;
        }
        if (args is ["--help" or "-h"])
        {
            System.Console.WriteLine(Help);
        }
        BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
    }

    private static (NetworkAddress, Process)[] Nodes(string[] pairs) =>
        [.. pairs.Chunk(2).Select(static it => (Address(it[0]), Processes([it[1]])[0]))];

    private static Process[] Processes(string[] ids) =>
        [.. ids.Select(static id => Process.GetProcessById(int.Parse(id)))];

    private static NetworkAddress Address(string text)
    {
        var colon = text.LastIndexOf(':');
        return new NetworkAddress(
            text[..colon], int.Parse(text[(colon + 1)..], CultureInfo.InvariantCulture));
    }

    private static int Number(string[] args, int index, int otherwise) =>
        args.Length > index ? int.Parse(args[index], CultureInfo.InvariantCulture) : otherwise;
}
