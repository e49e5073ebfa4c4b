using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>A member of a group that polls until it leaves.</summary>
internal sealed class MeasuredMember
{
    private const long PollMs = 100;

    private readonly ClusterClient _cluster;
    private readonly GroupConsumer _consumer;
    private bool _isLeaving;

    public MeasuredMember(ClusterClient cluster, GroupOptions options, string topic)
    {
        _cluster = cluster;
        _consumer = new GroupConsumer(cluster, options, new ConsumerOptions());
        _consumer.Subscribe([topic]);
        _ = Poll();
    }

    public IReadOnlyList<TopicPartition> Assignment => _consumer.Assignment;

    public async EngineTask Leave()
    {
        _isLeaving = true;
        await _consumer.Close();
        _cluster.Close();
    }

    private async EngineTask Poll()
    {
        while (!_isLeaving)
        {
            await _consumer.Poll(PollMs);
        }
    }
}
