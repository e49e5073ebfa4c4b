using System;
using System.Text.RegularExpressions;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Writes a connector's records with the simulated producer, and creates their topics.</summary>
internal sealed class ChangeSender(ProcessHost host, ConnectorOutput output) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly Regex TopicName = Regexes.Of(@"\A[A-Za-z0-9._-]{1,249}\z");

    private readonly IProducer<byte[]?, byte[]?> _producer =
        new SimulatedProducerBuilder<byte[]?, byte[]?>(host, output.Producer).Build();

    private (string Topic, Error Error)? _failure;

    public void Send(ConnectRecord record, Message<byte[]?, byte[]?> message)
    {
        var to = new TopicPartition(record.Topic, (int?)record.Partition ?? Partition.Any.Value);
        if (!TopicName.IsMatch(to.Topic))
        {
            throw new ConnectorException($"Kafka allows no topic \"{to.Topic}\". Change the routing.");
        }
        if (!host.Cluster.HasTopic(to.Topic) && output.SpecificationOf(to.Topic) is { } topic)
        {
            Create(topic);
        }
        while (_failure is null)
        {
            try
            {
                _producer.Produce(to, message, report => OnResult(to.Topic, report.Error));
                return;
            }
            catch (KafkaException error) when (error.Error.Code == ErrorCode.Local_QueueFull)
            {
                _producer.Flush();
            }
            catch (KafkaException error) when (error.Error.Code == ErrorCode.MsgSizeTooLarge)
            {
                throw new ConnectorException(
                    "The record is too large. Raise producer.override.max.request.size.");
            }
            catch (KafkaException error)
            {
                OnResult(to.Topic, error.Error);
            }
        }
    }

    /// <summary>Returns null when all records are stored, or else a problem that may pass.</summary>
    public string? Flush()
    {
        _producer.Flush();
        if (_failure is not var (topic, error))
        {
            return null;
        }
        var words = $"the topic {topic} has refused a record: {error.Reason}";
        return error.Code
            is ErrorCode.MsgSizeTooLarge or ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp
            ? throw new ConnectorException($"Debezium stops, because {words}")
            : words;
    }

    public void Dispose() => _producer.Dispose();

    private void OnResult(string topic, Error error) => _failure ??= error.IsError ? (topic, error) : null;

    private void Create(TopicSpecification topic)
    {
        using var admin = new SimulatedAdminBuilder(host, []).Build();
        while (!host.Cluster.HasTopic(topic.Name))
        {
            var creation = admin.CreateTopicsAsync([topic]);
            host.Process.WaitUntil(() => creation.IsCompleted);
            if (creation.Exception?.InnerException
                is CreateTopicsException { Results: [{ Error: var error }] }
                && error.Code is ErrorCode.InvalidConfig or ErrorCode.InvalidPartitions
                    or ErrorCode.TopicException)
            {
                throw new InvalidOperationException(
                    $"The topic {topic.Name} cannot be created. Correct topic.creation. {error.Reason}");
            }
            host.Sleep(RetryPause);
        }
    }
}
