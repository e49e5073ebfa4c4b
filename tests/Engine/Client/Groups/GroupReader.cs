using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>A member of a group that polls until it is stopped, and notes what it gets.</summary>
internal sealed class GroupReader(ClusterClient cluster, GroupOptions options, string[] topics)
    : IRebalanceListener
{
    private bool _isStopped;
    private bool _isReading;

    public GroupConsumer Consumer { get; } = new(cluster, options, new ConsumerOptions());

    /// <summary>Records, as their values.</summary>
    public List<string> Values { get; } = [];

    /// <summary>The calls of the listener: `+t-0` assigned, `-t-0` revoked, `!t-0` lost.</summary>
    public List<string> Heard { get; } = [];

    public List<ErrorCode> Errors { get; } = [];

    public string Share => string.Join(' ', Consumer.Assignment);

    public void Start()
    {
        Consumer.Subscribe(topics, this);
        _ = Read();
    }

    /// <summary>Polls no more, and does nothing else: heartbeats go on.</summary>
    public void Stall() => _isStopped = true;

    public void Resume()
    {
        _isStopped = false;
        if (!_isReading)
        {
            _ = Read();
        }
    }

    /// <summary>As if its process had been killed.</summary>
    public void Die()
    {
        _isStopped = true;
        cluster.Close();
    }

    public async EngineTask<bool> Leave()
    {
        _isStopped = true;
        await Consumer.Close();
        cluster.Close();
        return true;
    }

    public EngineTask OnAssigned(IReadOnlyList<TopicPartition> partitions) => Note('+', partitions);

    public EngineTask OnRevoked(IReadOnlyList<TopicPartition> partitions) => Note('-', partitions);

    public EngineTask OnLost(IReadOnlyList<TopicPartition> partitions) => Note('!', partitions);

    private async EngineTask Read()
    {
        _isReading = true;
        while (!_isStopped)
        {
            var poll = await Consumer.Poll(1_000);
            Values.AddRange(poll.Records.Select(static record =>
                Encoding.UTF8.GetString(record.Value!.Value.Span)));
            if (poll.Error != ErrorCode.None)
            {
                Errors.Add(poll.Error);
            }
        }
        _isReading = false;
    }

    private EngineTask Note(char sign, IReadOnlyList<TopicPartition> partitions)
    {
        Heard.Add(string.Join(' ', partitions.Select(one => $"{sign}{one}")));
        return default;
    }
}
