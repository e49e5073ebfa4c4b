using System;
using System.Diagnostics;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Executable;
using Testbed.Runner.Commands.Terminal;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Standard streams that are closed, blocked, or in another encoding than UTF-8.</summary>
public sealed class StandardStreamTests(OwnBroker broker) : IClassFixture<OwnBroker>
{
    [Theory]
    [InlineData(">&- 2>&-")]    // the .NET runtime does not start without standard input
    [InlineData("2</dev/null")]
    public async Task A_message_that_cannot_be_written_does_not_abort_the_program(string redirections)
    {
        var own = OwnProgram.Find();
        using var process = Process.Start(
            "sh", ["-c", $"exec \"$@\" frobnicate {redirections}", "sh", own.File, .. own.Arguments]);
        await process.WaitForExitAsync();
        Assert.Equal(ExitCode.Usage, process.ExitCode);
    }

    [Fact]
    public async Task A_broker_does_not_wait_for_a_full_standard_error()
    {
        using var folder = new TemporaryFolder();
        var own = OwnProgram.Find();
        const string Script = """
            cd "$0" && mkfifo pipe && exec 7<>pipe
            dd if=/dev/zero of=pipe oflag=nonblock bs=4096 2>/dev/null
            exec timeout -s KILL 60 "$@" start --override node.id=wrong 2>&7
            """;
        using var process = Process.Start("sh", ["-c", Script, folder.Path, own.File, .. own.Arguments]);
        await process.WaitForExitAsync();
        Assert.Equal(ExitCode.Usage, process.ExitCode);
    }

    [Fact]
    public async Task A_broker_stops_while_its_standard_output_is_blocked()
    {
        using var folder = new TemporaryFolder();
        using var stop = new CancellationTokenSource();
        var drained = new TaskCompletionSource();
        using var full = new OutputOfErrors(() =>
        {
            stop.CancelAfter(1);
            SpinWait.SpinUntil(() => drained.Task.IsCompleted, TimeSpan.FromMinutes(2));
            return new OutputClosedException();
        });
        using var output = new Output(Stream.Null, full, TextWriter.Null);
        string[] start = ["start", "--override", "listeners=PLAINTEXT://127.0.0.1:0"];
        var run = CommandLine.Run([.. start, "--override", $"log.dirs={folder.Path}"], output, stop.Token);
        Assert.Equal(ExitCode.Ok, await run.WaitAsync(TimeSpan.FromMinutes(1)));
        drained.SetResult();
    }

    [Theory]
    [InlineData("utf-8", "a\u00e4\nb\n")]
    [InlineData("utf-16", "a\u00e4\nb\n")]
    [InlineData("utf-16BE", "a\u00e4\nb\n")]
    [InlineData("us-ascii", "a\0b\0\n")]
    public async Task Plain_lines_are_converted_only_after_a_byte_order_mark(string name, string text)
    {
        var encoding = Encoding.GetEncoding(name);
        string[] topic = ["--topic", name, "--bootstrap-server", broker.Address];
        await Invocation.Run(["topics", "--create", .. topic]);
        await Invocation.RunWith([.. encoding.Preamble, .. encoding.GetBytes(text)], ["produce", .. topic]);
        var read = await Invocation.Run(["consume", "--from-beginning", "--exit-at-end", .. topic]);
        Assert.Equal(text, read.Text);
    }
}
