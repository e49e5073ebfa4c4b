using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop.Packages;

/// <summary>
/// Plays the service of a scenario. Its producer and its consumers stay open between calls.
/// </summary>
internal sealed class ScenarioClient(Func<Task<IDictionary<string, string>>> configOf) : IDisposable
{
    private readonly Dictionary<string, PolledConsumer> _consumers = [];
    private IProducer<Null, string>? _producer;

    public async Task<string> Call(string[] words) => words switch
    {
        ["describe", var topic] => Describe(await Producer(), topic),
        ["produce", var topic, var partition, var size] =>
            await Produce(topic, Number(partition), Number(size)),
        ["subscribe", var group, var topic] => await Subscribe(group, topic),
        ["commit-next", var group] => await _consumers[group].CommitNext(),
        _ => throw new ArgumentException(string.Join(' ', words), nameof(words)),
    };

    public void Close()
    {
        foreach (var consumer in _consumers.Values)
        {
            consumer.Dispose();
        }
        _consumers.Clear();
        _producer?.Dispose();
        _producer = null;
    }

    public void Dispose() => Close();

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Sends one Metadata request, which may create the topic.</summary>
    private static string Describe(IProducer<Null, string> producer, string topic)
    {
        using var admin = new DependentAdminClientBuilder(producer.Handle).Build();
        return $"{admin.GetMetadata(topic, Deadline.Limit).Topics[0].Partitions.Count} partition";
    }

    private async Task<ClientConfig> Config() => new(await configOf()) { ClientId = "scenario" };

    private async Task<IProducer<Null, string>> Producer() => _producer ??=
        new ProducerBuilder<Null, string>(await Config()).SetLogHandler(static (_, _) => { }).Build();

    private async Task<string> Produce(string topic, int partition, int size)
    {
        try
        {
            var message = new Message<Null, string> { Value = new('x', size) };
            await (await Producer()).ProduceAsync(new TopicPartition(topic, partition), message);
            return $"{ErrorCode.NoError}";
        }
        catch (KafkaException error)
        {
            return $"{error.Error.Code}";
        }
    }

    /// <summary>The consumer begins at the end.</summary>
    private async Task<string> Subscribe(string group, string topic)
    {
        _consumers[group] = new PolledConsumer(new(await Config()) { GroupId = group }, topic);
        return "ok";
    }
}
