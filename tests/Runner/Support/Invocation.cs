using System;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Tests.Runner;

/// <summary>One in-process run of the program, with its exit code and output.</summary>
internal sealed record Invocation(int ExitCode, byte[] Bytes, string Error)
{
    public string Text => Encoding.UTF8.GetString(Bytes);

    public string[] Lines => Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public static Task<Invocation> Run(params string[] args) => RunWith([], args);

    public static Task<Invocation> RunWith(byte[] input, params string[] args) =>
        RunWith(new MemoryStream(input), CancellationToken.None, args);

    /// <param name="input">The program's standard input.</param>
    /// <param name="stop">Stands for Ctrl-C.</param>
    /// <param name="args">The command line.</param>
    public static Task<Invocation> RunWith(Stream input, CancellationToken stop, params string[] args) =>
        Invoke(input, args, isKafkaScript: false, stop);

    public static Task<Invocation> RunAsKafkaScript(string line) =>
        Invoke(Stream.Null, line.Split(' '), isKafkaScript: true, CancellationToken.None);

    /// <summary>Runs the command as at a terminal, where the user types this answer.</summary>
    public static Task<Invocation> RunAtTerminal(string answer, params string[] args) => Invoke(
        new MemoryStream(Encoding.UTF8.GetBytes(answer)),
        args,
        isKafkaScript: false,
        CancellationToken.None,
        isTerminal: true);

    public override string ToString() => $"exit code {ExitCode}: {Text}{Error}";

    private static async Task<Invocation> Invoke(
        Stream input, string[] args, bool isKafkaScript, CancellationToken stop, bool isTerminal = false)
    {
        using var printed = new MemoryStream();
        using var error = new StringWriter();
        int exitCode;
        using (var output =
            new Output(input, printed, error) { IsKafkaScript = isKafkaScript, IsInteractive = isTerminal })
        {
            exitCode = await CommandLine.Run(args, output, stop);
        }
        return new Invocation(exitCode, printed.ToArray(), error.ToString());
    }
}
