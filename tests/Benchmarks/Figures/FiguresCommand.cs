using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Runner;
using Testbed.Runner.Verifying;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the page of figures, with one cluster at a time.</summary>
internal sealed class FiguresCommand
{
    private const string Beside = "beside";

    /// <summary>The options of Kafka's own start script.</summary>
    private static readonly string[] JavaOptions =
    [
        "-Xmx1G", "-Xms1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
        "-XX:InitiatingHeapOccupancyPercent=35", "-XX:MaxInlineLevel=15",
    ];

    private readonly Argument<string> _testbed = new("testbed") { Description = "The installed program." };
    private readonly Option<string> _beside = new("--beside") { Description = "Another release's program." };
    private readonly Option<bool> _alone = new("--no-kafka") { Description = "Measures no broker of Kafka." };
    private readonly Option<bool> _write = new("--write") { Description = "Updates the page and README." };

    private readonly Option<string[]> _only = new("--only")
    {
        Description = "Measures only these parts.",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly List<NodeProgram> _products = [];
    private bool _writes;

    private OrderedDictionary<string, Func<Task>> Parts => new()
    {
        ["idle"] = () => OfEach(_products, static it => it.Idle()),
        ["requests"] = () => OfEach(_products, static it => it.Requests()),
        ["replication"] = () => OfEach(_products, static it => it.Replication()),
        ["throughput"] = () => OfEach(_products, static it => it.Throughput(FindKafka())),
        ["failover"] = () => OfEach(_products, static it => it.Failover()),
        ["shares"] = () => OfEach(_products.Where(static it => it.Name != Beside), static it => it.Shares()),
        ["groups"] = () => OfEach(Releases, static it => it.Groups()),
        ["transactions"] = () => OfEach(Releases, static it => it.Transactions()),
        ["stalls"] = () => OfEach(Releases, static it => it.Stalls()),
        ["packages"] = new SimulatorFigures(Column).Packages,
        ["sweep"] = () => new SimulatorFigures(Column).Sweep(_products[0]),
        ["coverage"] = new SimulatorFigures(Column).Coverage,
        ["mutants"] = new SimulatorFigures(Column).Mutants,
    };

    private IEnumerable<NodeProgram> Releases => _products.Where(static it => !it.IsKafka);

    public async Task<int> Run(string[] args)
    {
        var command = new Command("figures", "Measures docs/figures.md. It needs Linux and an idle machine.")
        {
            _testbed, _only.AcceptOnlyFromAmong([.. Parts.Keys]), _beside, _alone, _write,
        };
        command.SetAction((parsed, _) => Run(parsed));
        try
        {
            return await new RootCommand { command }.Parse(args)
                .InvokeAsync(new() { EnableDefaultExceptionHandler = false });
        }
        catch (Exception error) when (error.GetBaseException() is CommandException cause)
        {
            await Console.Error.WriteLineAsync(cause.Message);
            return 1;
        }
    }

    private static NodeProgram FindKafka()
    {
        var home = RepositoryFolder.Beside("KAFKA_HOME", "kafka") ?? throw new CommandException(
            "Set KAFKA_HOME to an installation of Apache Kafka. With --no-kafka, only throughput needs it.");
        var words = NodeProgram.Find("KAFKA_HOME", home).Command;
        return new("Apache Kafka", [words[0], .. JavaOptions, .. words[^2..]], IsKafka: true);
    }

    private async Task Run(ParseResult parsed)
    {
        _writes = parsed.GetValue(_write);
        _products.Add(FindRelease("Testbed", parsed.GetValue(_testbed)!));
        _products.AddRange(parsed.GetValue(_beside) is { } other ? [FindRelease(Beside, other)] : []);
        _products.AddRange(parsed.GetValue(_alone) ? [] : [FindKafka()]);
        foreach (var name in parsed.GetValue(_only) is [_, ..] named ? named : [.. Parts.Keys])
        {
            await Console.Error.WriteLineAsync($"Measuring {name}.");
            await Parts[name]();
        }
    }

    private static NodeProgram FindRelease(string name, string file) => File.Exists(file)
        ? new(name, [Path.GetFullPath(file)])
        : throw new CommandException($"'{file}' is no file. Give the program that install.sh has built.");

    private async Task OfEach(IEnumerable<NodeProgram> products, Func<ClusterFigures, Task> measure)
    {
        foreach (var product in products)
        {
            await measure(new(product, Column(product.Name)));
        }
    }

    private FigureSink Column(string column) => (name, value) =>
    {
        Console.WriteLine($"{column,-13} {name}: {value}");
        if (_writes && column != Beside)
        {
            FigurePages.Write(name, column, value);
        }
    };
}
