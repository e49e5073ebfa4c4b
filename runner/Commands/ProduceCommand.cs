using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Runner.Commands;

/// <summary>
/// `testbed produce`: sends lines from standard input as records. It reads more only when the producer has
/// buffer space, so the input may be of any size.
/// </summary>
internal sealed class ProduceCommand
{
    private const long FlushTimeoutMs = 2 * ProduceLimits.DeliveryTimeoutMs;

    private readonly Output _output;
    private readonly bool _isJson;
    private readonly ClusterTarget _target;
    private readonly IRecordFormat _format;
    private readonly ProducerOptions _options;
    private readonly string _topic;
    private readonly bool _isSync;
    private readonly ProduceTally _tally = new("line");

    private ProduceCommand(ProduceFlags flags, Output output, ParseResult parsed)
    {
        _output = output;
        _isJson = parsed.GetValue(flags.Json);
        _target = flags.Client.Target(parsed);
        _format = flags.Format(parsed);
        _options = flags.Producer(parsed);
        _topic = parsed.GetRequiredValue(flags.Topic);
        _isSync = parsed.GetValue(flags.Sync);
    }

    public static Command Build(Output output)
    {
        var flags = new ProduceFlags();
        var command = new Command(
            "produce",
            "Sends lines from standard input as records to a topic. Ctrl-C stops reading and sends the lines "
                + "already read. A second Ctrl-C exits immediately.");
        flags.AddTo(command);
        command.SetAction((parsed, cancel) => new ProduceCommand(flags, output, parsed).Run(cancel));
        return command;
    }

    private async Task<int> Run(CancellationToken cancel)
    {
        await using var session = new ClientSession(_target, allowTopicCreation: true);
        var producer = await session.OpenProducer(_options, _topic, cancel);
        CommandException? mistake = null;
        var isWhole = false;
        try
        {
            isWhole = await SendAll(session, producer, cancel);
        }
        catch (CommandException inInput)
        {
            mistake = inInput;    // the lines before the invalid line are still sent
        }
        await session.Run(cluster => Finish(cluster, producer), CancellationToken.None);
        Report();
        if (mistake is not null)
        {
            throw mistake;
        }
        return !isWhole ? ExitCode.Interrupted : _tally.FailedCount > 0 ? ExitCode.Failed : ExitCode.Ok;
    }

    /// <summary>
    /// Returns true at the end of the input, or false if the command was interrupted first. Lines already
    /// read are sent in both cases.
    /// </summary>
    private async Task<bool> SendAll(ClientSession session, Producer producer, CancellationToken cancel)
    {
        var input = new Utf8Stream(_output.In) { NeedsMark = !_isJson };
        var reader = new LineReader(input, ProduceLimits.RecordBytesMax);
        var cancelled = Task.Delay(Timeout.Infinite, cancel);
        while (!cancel.IsCancellationRequested)
        {
            var first = reader.Count + 1;
            var reading = Task.Run(reader.Read, CancellationToken.None);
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
            await SendBlock(session, producer, lines, first, cancel);
        }
        return false;
    }

    /// <summary>
    /// Parses and sends a block of lines. At an invalid line, sends the earlier lines and then throws.
    /// </summary>
    private async Task SendBlock(
        ClientSession session,
        Producer producer,
        List<ReadOnlyMemory<byte>> lines,
        long first,
        CancellationToken cancel)
    {
        var records = new List<(long Line, ProducerRecord Record)>(lines.Count);
        try
        {
            for (var i = 0; i < lines.Count; i++)
            {
                if (!_format.IsBlank(lines[i]))
                {
                    records.Add((first + i, _format.Read(lines[i], first + i)));
                }
            }
        }
        finally
        {
            await session.Run(cluster => Send(cluster, producer, records, cancel), CancellationToken.None);
        }
    }

    /// <summary>
    /// Sends all records of a block, even after an interrupt; the delivery timeout limits the wait. After an
    /// interrupt, --sync no longer waits for each record's result.
    /// </summary>
    private async EngineTask<bool> Send(
        ClusterClient cluster,
        Producer producer,
        List<(long Line, ProducerRecord Record)> records,
        CancellationToken cancel)
    {
        foreach (var (line, record) in records)
        {
            ThrowIfNoPartition(cluster, record, line);
            while (!producer.HasRoom)
            {
                await producer.WaitForRoom(Instant.Never);
            }
            if (_isSync && !cancel.IsCancellationRequested)
            {
                _tally.OnProduced(line, await producer.Send(record));
            }
            else
            {
                producer.Send(record, _tally, line);
            }
        }
        return true;
    }

    private void ThrowIfNoPartition(ClusterClient cluster, in ProducerRecord record, long line)
    {
        if (record.Partition is { } partition
            && cluster.Metadata.TryTopic(_topic, out var topic)
            && partition >= topic.PartitionCount)
        {
            throw new CommandException(
                $"line {line}: topic '{_topic}' has partitions 0 to {topic.PartitionCount - 1}, "
                + $"and no partition {partition}");
        }
    }

    private static async EngineTask<bool> Finish(ClusterClient cluster, Producer producer)
    {
        var isFlushed = await producer.Flush(cluster.Shard.Now.PlusMs(FlushTimeoutMs));
        producer.Close();
        while (producer.UnsettledCount > 0)
        {
            await cluster.Shard.Delay(1);
        }
        return isFlushed;
    }

    private void Report()
    {
        foreach (var failure in _tally.Failures)
        {
            _output.Error.WriteLine(failure);
        }
        if (_tally.FailedCount > 0)
        {
            _output.Error.WriteLine($"{_tally.FailedCount} records failed");
        }
        _output.Error.WriteLine($"{_tally.StoredCount} records produced");
    }
}
