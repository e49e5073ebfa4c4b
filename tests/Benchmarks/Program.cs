using System.Globalization;
using System.Threading.Tasks;
using BenchmarkDotNet.Running;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// `dotnet run -c Release --project tests/Benchmarks -- --filter '*'` runs the benchmarks.
/// `-- log [DIR]` measures a partition's log on the disk of DIR (default: the temporary folder).
/// `-- groups HOST:PORT [MEMBERS] [PARTITIONS]` measures how long groups take to rebalance.
/// </summary>
public static class Program
{
    private const string LogWord = "log";
    private const string GroupsWord = "groups";

    public static async Task Main(string[] args)
    {
        if (args is [LogWord, ..])
        {
            await LogMeasurement.Run(args.Length > 1 ? args[1] : System.IO.Path.GetTempPath());
            return;
        }
        if (args is [GroupsWord, var bootstrap, ..])
        {
            await GroupMeasurement.Run(bootstrap, Number(args, 2, 100), Number(args, 3, 1_000));
            return;
        }
        BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
    }

    private static int Number(string[] args, int index, int otherwise) =>
        args.Length > index ? int.Parse(args[index], CultureInfo.InvariantCulture) : otherwise;
}
