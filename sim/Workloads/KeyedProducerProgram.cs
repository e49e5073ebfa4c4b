using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A workload that writes values and tombstones for its own keys to a compacted topic. It retires keys one by
/// one, so that some tombstones remain for compaction to remove. Each incarnation uses new keys, because
/// requests of an earlier incarnation may arrive late.
/// </summary>
internal sealed class KeyedProducerProgram : IProduceListener
{
    private const int KeysAtOnce = 8;
    private const long KeysPerStart = 1_000_000;

    private readonly ClientContext _client;
    private readonly ExpectedTopic _topic;
    private readonly KeyedProducerPlan _plan;
    private readonly Prng _random;
    private readonly Producer _producer;
    private readonly List<(long Key, long Number)> _sent = [];    // indexed by the token of OnProduced
    private readonly long _firstKey;

    public KeyedProducerProgram(ClientContext client, ExpectedTopic topic, KeyedProducerPlan plan)
    {
        _client = client;
        _topic = topic;
        _plan = plan;
        _firstKey = client.Expected.ProducersStarted++ * KeysPerStart;
        _random = client.Shard.Random("workload");
        _producer = new Producer(client.Cluster, plan.Options());
    }

    public async EngineTask Run()
    {
        await _client.Topics.Create(_topic.Plan);
        await new ProducerLoop(_client, _producer, _plan, _random).Run(Send);
        _client.Expected.Done.Add(_client.Node.Value);
    }

    public void OnProduced(long token, in ProduceResult result)
    {
        if (result.IsStored)
        {
            var (key, number) = _sent[(int)token];
            _client.Expected.CountAcknowledged();
            _topic.Latest.OnAcknowledged(key, number);
            if (result.Offset != Offset.None)
            {
                _topic.Values.OnAcknowledged(key, number, result.Offset);
                var partition = _topic.Partition(0);
                _client.Expected.Inside?.OnAcknowledged(
                    _client.LeaderOf(partition), partition, result.Offset);
            }
        }
    }

    private void Send()
    {
        var keysDone = _plan.RecordsPerKey > 0 ? _sent.Count / _plan.RecordsPerKey : 0;
        var key = _firstKey + keysDone + _random.Below(KeysAtOnce);
        var number = _sent.Count + 1;
        var isDeletion = _random.Chance(1, 5);
        _sent.Add((key, number));
        _topic.Latest.OnSent(key, number, isDeletion);
        var record = KeyedRecord.Make(
            _topic.Name, key, number, isDeletion, _plan.ValueBytesMax, _random, _client.Shard.WallMs);
        _topic.Values.OnSent(key, number, record);
        _producer.Send(record, this, number - 1);
    }
}
