using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Maintenance.Health;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Operations.Sessions;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Terminal;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Records;

/// <summary>
/// `testbed produce`: sends lines from standard input as records. It reads more only when the producer has
/// buffer space, so the input may be of any size. Only a JSON array is read as a whole.
/// </summary>
internal sealed class ProduceCommand
{
    private readonly Output _output;
    private readonly LineReader _reader;
    private readonly ClusterTarget _target;
    private readonly ProducerOptions _options;
    private readonly string _topic;
    private readonly bool _isSync;
    private IRecordFormat _format;
    private bool _mayBeArray;    // until the first line of JSON

    private ProduceCommand(ProduceFlags flags, Output output, ParseResult parsed)
    {
        _output = output;
        _topic = parsed.GetRequiredValue(flags.Topic);
        _reader = RecordFormatFlags.Open(output.In);
        _target = flags.Settings.Target(flags.Client, parsed, flags.Lines.Encodes(parsed, _topic));
        _format = flags.Lines.Format(parsed, _topic);
        _options = flags.Producer(parsed, _target);
        _isSync = parsed.GetValue(flags.Sync);
        _mayBeArray = parsed.GetValue(flags.Lines.Json);
    }

    public static Command Build(Output output)
    {
        var flags = new ProduceFlags();
        var command = new Command(
            "produce",
            "Sends lines from standard input as records to a topic. Ctrl-C stops reading and sends the lines "
                + "already read. A second Ctrl-C exits immediately.");
        flags.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var produce = new ProduceCommand(flags, output, parsed);
            if (flags.Lines.Encodes(parsed, produce._topic))
            {
                produce._format = await flags.Lines.WithSchemas(
                    produce._format, parsed, produce._topic, produce._target, cancel);
            }
            return await produce.Run(cancel);
        });
        return command;
    }

    private async Task<int> Run(CancellationToken cancel)
    {
        await using var session = new ClientSession(_target, allowTopicCreation: true);
        var sender = await RecordSender.Open(session, _options, _topic, "line", cancel);
        sender.IsSync = _isSync;
        CommandException? mistake = null;
        var isWhole = false;
        try
        {
            isWhole = await SendAll(sender, cancel);
        }
        catch (CommandException inInput)
        {
            mistake = inInput;    // the lines before the invalid line are still sent
        }
        await sender.Finish();
        Report(sender.Tally);
        if (mistake is not null)
        {
            throw mistake;
        }
        return !isWhole ? ExitCode.Interrupted : sender.Tally.FailedCount > 0 ? ExitCode.Failed : ExitCode.Ok;
    }

    /// <summary>
    /// Returns true at the end of the input, or false if the command was interrupted first. Lines already
    /// read are sent in both cases.
    /// </summary>
    private async Task<bool> SendAll(RecordSender sender, CancellationToken cancel)
    {
        var cancelled = Task.Delay(Timeout.Infinite, cancel);
        while (!cancel.IsCancellationRequested)
        {
            var reading = Task.Run(Read, CancellationToken.None);
            if (await Task.WhenAny(reading, cancelled) != reading)
            {
                await Task.WhenAny(reading, Task.Delay(ProduceLimits.LastReadMs, CancellationToken.None));
            }
            if (!reading.IsCompleted)
            {
                return false;    // the read is still blocked; later input is ignored
            }
            var lines = await reading;
            if (lines.Count == 0)
            {
                return true;
            }
            await SendBlock(sender, lines, cancel);
        }
        return false;
    }

    /// <summary>Returns the next lines, or all items of a JSON array.</summary>
    private List<InputLine> Read()
    {
        var lines = ReadLines();
        var first = _mayBeArray ? lines.FindIndex(it => !_format.IsBlank(it.Bytes)) : -1;
        _mayBeArray &= first < 0;
        if (first < 0 || JsonInput.Trimmed(lines[first]) is not [(byte)'[', ..])
        {
            return lines;
        }
        try
        {
            var (all, sizeBytes) = (new List<InputLine>(), 0L);
            for (; lines.Count > 0; lines = ReadLines())
            {
                sizeBytes += lines.Sum(static it => (long)it.Bytes.Length + 1);
                WholeInput.Require(sizeBytes, WholeInput.BytesMax);
                all.AddRange(lines);
            }
            return JsonInput.Records(all);
        }
        catch (Exception error) when (error is IOException or CommandException)
        {
            throw new CommandException($"the input is a JSON array, but {error.Message.TrimEnd('.')}");
        }
    }

    private List<InputLine> ReadLines()
    {
        var number = _reader.Count;
        return _reader.Read().ConvertAll(line => new InputLine(0, ++number, line));
    }

    /// <summary>
    /// Parses and sends a block of lines. At an invalid line, sends the earlier lines and then throws.
    /// </summary>
    private async Task SendBlock(RecordSender sender, List<InputLine> lines, CancellationToken cancel)
    {
        var records = new List<(long Line, ProducerRecord Record)>(lines.Count);
        try
        {
            foreach (var (_, number, bytes) in lines)
            {
                if (!_format.IsBlank(bytes))
                {
                    records.Add((number, _format.Read(bytes, number)));
                }
            }
        }
        finally
        {
            await sender.Send(records, cancel);
        }
    }

    private void Report(ProduceTally tally)
    {
        foreach (var failure in tally.Failures)
        {
            _output.Error.WriteLine(failure);
        }
        if (tally.FailedCount > 0)
        {
            _output.Error.WriteLine($"{tally.FailedCount} records failed");
        }
        _output.Error.WriteLine($"{Nouns.Count(tally.StoredCount, "record")} produced");
    }
}
