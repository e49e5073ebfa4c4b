using System;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Tests.Interop.Packages;

/// <summary>A consumer that a thread polls, as in a service. It commits only when the test says so.</summary>
internal sealed class PolledConsumer : IDisposable
{
    private const int PollMs = 20;

    private readonly Channel<ConsumeResult<Ignore, string>> _records =
        Channel.CreateUnbounded<ConsumeResult<Ignore, string>>();

    private readonly IConsumer<Ignore, string> _consumer;
    private readonly Task _polling;
    private volatile bool _isEnding;

    public PolledConsumer(ConsumerConfig config, string topic)
    {
        (config.EnableAutoCommit, config.FetchWaitMaxMs) = (false, PollMs);
        _consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        _consumer.Subscribe(topic);
        _polling = Task.Factory.StartNew(
            Poll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Returns the value of the next record.</summary>
    public async Task<string> CommitNext()
    {
        var record = await _records.Reader.ReadAsync();
        _consumer.Commit(record);
        return record.Message.Value;
    }

    public void Dispose()
    {
        _isEnding = true;
        _polling.GetAwaiter().GetResult();
        _consumer.Close();
        _consumer.Dispose();
    }

    private void Poll()
    {
        while (!_isEnding)
        {
            if (_consumer.Consume(PollMs) is { } record)
            {
                _records.Writer.TryWrite(record);
            }
        }
    }
}
