using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>
/// Numbered records, written to a topic at a steady rate by one idempotent producer that wants them on all
/// replicas in sync, whatever happens to the brokers. A consumer reads along.
/// </summary>
internal sealed class SteadyRecords : IAsyncDisposable
{
    private const int SlicesPerSecond = 50;
    private const int KeyCount = 100;

    /// <summary>So many more have to arrive for the records to be flowing.</summary>
    private const int FlowMin = 1_000;

    /// <summary>kcat keeps the last KiB of its input until more comes: fewer records than this.</summary>
    private const int KeptByKcatMax = 100;

    /// <summary>Limits how long clients wait for a silent broker. The default is one minute.</summary>
    private const string Impatient = "socket.timeout.ms=3000";

    /// <summary>
    /// With more, librdkafka before 2.3 can fail fatally after any lost connection, if a broker rejects only
    /// the first of the retried requests (its pull request 4438).
    /// </summary>
    private const string OneInFlight = "max.in.flight.requests.per.connection=1";

    private static readonly TimeSpan SliceInterval = TimeSpan.FromSeconds(1) / SlicesPerSecond;
    private static readonly TimeSpan ArrivalLimit = TimeSpan.FromSeconds(60);

    private readonly ClusterProcesses _cluster;
    private readonly int _perSlice;
    private readonly ChildProcess _producer;
    private readonly ChildProcess _consumer;
    private readonly CancellationTokenSource _enough = new();
    private readonly SemaphoreSlim _pen = new(1);    // held to write, or to pause writing
    private readonly Task _writing;
    private int _writtenCount;

    /// <param name="cluster">Where they go.</param>
    /// <param name="topic">It exists already.</param>
    /// <param name="perSecond">Records, all partitions together.</param>
    public SteadyRecords(ClusterProcesses cluster, string topic, int perSecond = 5_000)
    {
        _cluster = cluster;
        _perSlice = perSecond / SlicesPerSecond;
        // With -E they also go on when for a moment no broker can be reached.
        _producer = ChildProcess.Start(cluster.KcatCommand(
            "-E", "-P", "-t", topic, "-K", ":", "-X", "enable.idempotence=true", "-X", "acks=all",
            "-X", "message.timeout.ms=300000", "-X", Impatient, "-X", OneInFlight));
        _consumer = ChildProcess.Start(cluster.KcatCommand(
            "-E", "-C", "-t", topic, "-o", "beginning", "-u", "-q", "-f", NumberedRecord.Format,
            "-X", Impatient));
        _writing = Write();
    }

    public int WrittenCount => Volatile.Read(ref _writtenCount);

    /// <summary>Waits until more records have been written and read, in whatever partitions.</summary>
    public Task Flow() => Arrive(WrittenCount + FlowMin);

    /// <summary>Pauses the writing until the consumer has what was written, in all partitions.</summary>
    public async Task CatchUp()
    {
        await _pen.WaitAsync();
        try
        {
            await Arrive(WrittenCount - KeptByKcatMax);
        }
        finally
        {
            _pen.Release();
        }
    }

    /// <summary>SIGSTOP to producer and consumer.</summary>
    public void Hold()
    {
        _producer.Signal(UnixSignal.Stop);
        _consumer.Signal(UnixSignal.Stop);
    }

    /// <summary>SIGCONT to both.</summary>
    public void Release()
    {
        _producer.Signal(UnixSignal.Continue);
        _consumer.Signal(UnixSignal.Continue);
    }

    /// <summary>
    /// Stops writing, requires all records to be acknowledged, and returns the records that the consumer
    /// read.
    /// </summary>
    public async Task<IReadOnlyList<NumberedRecord>> Finish()
    {
        await _enough.CancelAsync();
        await _writing;
        _producer.Input.Close();
        if (!await _producer.Ends(ArrivalLimit))
        {
            throw Failure("the producer still waits for acknowledgements");
        }
        if (_producer.Result().ExitCode is not 0 and var code)
        {
            throw Failure($"the producer has ended with {code}");
        }
        await Arrive(WrittenCount);
        return NumberedRecord.ParseAll(Lines(_consumer.OutputText));
    }

    public async ValueTask DisposeAsync()
    {
        await _enough.CancelAsync();
        await _producer.DisposeAsync();
        await _consumer.DisposeAsync();
        await _writing;
        _enough.Dispose();
        _pen.Dispose();
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private async Task Write()
    {
        using var pace = new PeriodicTimer(SliceInterval);
        try
        {
            while (await pace.WaitForNextTickAsync(_enough.Token))
            {
                await WriteSlice();
            }
        }
        catch (OperationCanceledException)
        {
            // There are enough.
        }
        catch (IOException)
        {
            // The producer has exited. The code that waits for its records reports its output.
        }
    }

    private async Task WriteSlice()
    {
        await _pen.WaitAsync(_enough.Token);
        try
        {
            await _producer.Input.WriteAsync(Encoding.ASCII.GetBytes(NextSlice()));
            await _producer.Input.FlushAsync();
            Interlocked.Add(ref _writtenCount, _perSlice);
        }
        finally
        {
            _pen.Release();
        }
    }

    private string NextSlice()
    {
        var slice = new StringBuilder();
        for (var number = _writtenCount; number < _writtenCount + _perSlice; number++)
        {
            slice.Append(CultureInfo.InvariantCulture, $"key-{number % KeyCount}:{number}\n");
        }
        return slice.ToString();
    }

    private async Task Arrive(int count)
    {
        if (!await _consumer.Prints(count, ArrivalLimit))
        {
            throw Failure($"only {Lines(_consumer.OutputText).Length} of {count} records can be read");
        }
    }

    /// <summary>The producer's last lines come first, because CI shows only a message's start.</summary>
    private ClientFailedException Failure(string what) => new(string.Join(
        Environment.NewLine,
        [
            what, .. Lines(_producer.ErrorText).TakeLast(10),
            "--- all logs:", _producer.ErrorText, _consumer.ErrorText, _cluster.Log,
        ]));
}
