using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Writes the inputs of one topic in the place of <see cref="InputFeed{TKey, TValue}"/>.</summary>
internal interface IInputWriter
{
    string Topic { get; }

    /// <summary>The test's machine calls this inside each call of Produce for the topic.</summary>
    void OnProduce();

    /// <summary>The test's machine calls this on a fiber, after the earlier inputs are stored.</summary>
    void Write(List<EncodedInput> inputs);

    /// <summary>The test's machine calls this when it reads, and hides the records that are extra.</summary>
    bool IsExtra(TopicPartitionOffset place);
}

/// <summary>An input as it is stored, and the note of its place.</summary>
internal sealed record EncodedInput(Message<byte[]?, byte[]?> Message, FedInput Fed)
{
    public static EncodedInput Of<TKey, TValue>(string topic, Message<TKey, TValue> message, FedInput fed)
    {
        var raw = new Message<byte[]?, byte[]?>
        {
            Key = Encode(message.Key, MessageComponentType.Key),
            Value = Encode(message.Value, MessageComponentType.Value),
            Headers = message.Headers,
            Timestamp = message.Timestamp,
        };
        return new EncodedInput(raw, fed);

        byte[]? Encode<T>(T part, MessageComponentType kind) =>
            Formats.Serializer<T>(allowsJson: true).Serialize(part, new(kind, topic, message.Headers));
    }
}
