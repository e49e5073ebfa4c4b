using System;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>A process that reads as a member of a group, until it leaves or is killed.</summary>
internal sealed class GroupMember(MemberKind kind, CommandLine command) : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan Glance = TimeSpan.FromSeconds(1);    // whether it has given up

    private readonly long _startedMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly ChildProcess _process = ChildProcess.Start(command);

    public MemberReading Reading() => new(
        _startedMs,
        [.. MemberProgram.Line(kind).Matches(_process.OutputText).Select(Parse)],
        DropsNext: kind == MemberKind.Kcat);

    /// <summary>
    /// librdkafka asks once where to go on. When the coordinator has moved just then, it says so, and reads
    /// none of these partitions until it gets others (its issue 5586).
    /// </summary>
    private bool HasGivenUp =>
        _process.ErrorText.Contains("Failed to fetch committed offset", StringComparison.Ordinal);

    /// <summary>Waits until it reads something more. False when it never will: replace it.</summary>
    public async Task<bool> ReadsOn()
    {
        var since = Stopwatch.StartNew();
        var text = _process.OutputText;
        var before = text.Length;
        while (!HasGivenUp && !MemberProgram.Line(kind).IsMatch(text, before))
        {
            var lineCount = text.Count(static letter => letter == '\n');
            if (!await _process.Prints(lineCount + 1, Glance)
                && !HasGivenUp
                && (since.Elapsed > Limit || await _process.Ends(TimeSpan.Zero)))
            {
                throw Failure($"reads nothing more after {Reading().Records.Count} records");
            }
            text = _process.OutputText;
        }
        return !HasGivenUp;
    }

    /// <summary>SIGTERM: it commits and says goodbye.</summary>
    public async Task Leave()
    {
        _process.Signal(UnixSignal.Terminate);
        if (!await _process.Ends(Limit))
        {
            throw Failure("does not end");
        }
    }

    /// <summary>Sends SIGKILL, so the member cannot notify the coordinator.</summary>
    public async Task Kill()
    {
        _process.Signal(UnixSignal.Kill);
        await _process.Ends(Limit);
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static NumberedRecord Parse(Match line) => new(
        int.Parse(line.Groups["partition"].ValueSpan, CultureInfo.InvariantCulture),
        long.Parse(line.Groups["offset"].ValueSpan, CultureInfo.InvariantCulture),
        long.Parse(line.Groups["number"].ValueSpan, CultureInfo.InvariantCulture));

    private ClientFailedException Failure(string what) =>
        new ClientRun(command, -1, [], _process.ErrorText, _age.Elapsed).Failure(what);
}
