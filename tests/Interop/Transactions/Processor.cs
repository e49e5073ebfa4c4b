using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// A running transactional program and a reader of its output topic, which is named after the program's kind.
/// A problem is recorded and affects only this program.
/// </summary>
internal sealed class Processor : IAsyncDisposable
{
    private readonly TemporaryFolder _state = new();
    private readonly List<string> _problems = [];
    private readonly ClusterProcesses _cluster;
    private readonly RestartedProgram _program;
    private readonly CommittedReader _output;

    public Processor(ProcessorKind kind, ClusterProcesses cluster, string input)
    {
        Kind = kind;
        _cluster = cluster;
        _program = new RestartedProgram(Command(input));
        _output = new CommittedReader(cluster, Output);
    }

    public ProcessorKind Kind { get; }

    private string Output => Kind.ToString();

    /// <summary>The third-party programs that a kind needs.</summary>
    public static string[] Needs(ProcessorKind kind) => kind switch
    {
        ProcessorKind.Streams or ProcessorKind.StreamsGroup or ProcessorKind.JavaCopier =>
            [Clients.Kcat, Clients.JavaTools],
        ProcessorKind.ConfluentPython => [Clients.Kcat, Clients.ConfluentPython],
        _ => [Clients.Kcat],
    };

    /// <summary>Waits until the program commits more records.</summary>
    public async Task CommitsMore()
    {
        var count = _output.Lines.Count;
        if (_problems.Count == 0 && !await _output.Reads(count + 1))
        {
            _problems.Add($"no commit after {count} records");
        }
    }

    /// <summary>Waits until the program has processed the input, stops it, and checks its output.</summary>
    public async Task<ProcessorResult> Finish(IReadOnlyList<string> input)
    {
        var expected = Kind is ProcessorKind.Streams or ProcessorKind.StreamsGroup
            ? WordCounts(input)
            : input;
        if (_problems.Count == 0)
        {
            await _output.Reads(expected.Count);
        }
        await _program.Stop();
        _problems.AddRange(await _output.Differences(expected));
        var stored = await CommittedReader.ReadAll(_cluster, Output, "uncommitted");
        var committedCount = _output.Lines.Count;
        return new ProcessorResult(
            _problems,
            $"{Kind}: {input.Count} inputs, {committedCount} outputs committed, "
                + $"{stored.Count - committedCount} aborted, {_program.Report}");
    }

    public async ValueTask DisposeAsync()
    {
        await _program.DisposeAsync();
        await _output.DisposeAsync();
        _state.Dispose();
    }

    /// <summary>A word that occurs n times has the counts 1 to n in the output.</summary>
    private static List<string> WordCounts(IReadOnlyList<string> lines) =>
    [
        .. lines.SelectMany(static line => line.Split(' ')).CountBy(static word => word)
            .SelectMany(
                static word => Enumerable.Range(1, word.Value).Select(count => $"{word.Key} {count}")),
    ];

    private CommandLine Command(string input) => Kind switch
    {
        ProcessorKind.Streams or ProcessorKind.StreamsGroup => JavaTool.Command(
            "class", System.IO.Path.Combine(Clients.TestFolder, "java", "WordCount.java"),
            _cluster.Bootstrap, input, Output, _state.Path,
            Kind == ProcessorKind.Streams ? "classic" : "streams"),
        ProcessorKind.JavaCopier => JavaTool.Command(
            "class", "org.apache.kafka.tools.TransactionalMessageCopier", "--broker-list", _cluster.Bootstrap,
            "--input-topic", input, "--input-partition", "0", "--output-topic", Output,
            "--consumer-group", Output, "--transactional-id", Output, "--transaction-size", "20",
            "--group-mode", "--use-group-metadata", "--enable-random-aborts"),
        ProcessorKind.ConfluentPython => Clients.PythonCommand(
            Clients.ConfluentPython, "copy_confluent.py", _cluster.Bootstrap, input, Output),
        _ => CommandLine.Of("dotnet", typeof(Program).Assembly.Location, _cluster.Bootstrap, input, Output),
    };
}

/// <summary>The outcome of a <see cref="Processor"/>.</summary>
/// <param name="Problems">Empty if the output has each input exactly once.</param>
/// <param name="Report">Counts of records and starts, and the program's last errors.</param>
internal sealed record ProcessorResult(IReadOnlyList<string> Problems, string Report);
