using System;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Deserializes the keys or the values of a consumer.</summary>
/// <param name="format">The deserializer.</param>
/// <param name="isKey">True for keys.</param>
/// <param name="isOwned">True if the consumer has built the deserializer, and must release it.</param>
internal sealed class PartReader<T>(IDeserializer<T> format, bool isKey, bool isOwned)
{
    public void Attach(ClientLink link) => SerdeBuilders.Attach(format, link);

    /// <exception cref="ConsumeException">The deserializer has failed. The record is skipped.</exception>
    public T Read(ConsumeResult<byte[], byte[]> raw)
    {
        var (bytes, part, failure) = isKey
            ? (raw.Message.Key, MessageComponentType.Key, ErrorCode.Local_KeyDeserialization)
            : (raw.Message.Value, MessageComponentType.Value, ErrorCode.Local_ValueDeserialization);
        try
        {
            return format.Deserialize(bytes, bytes is null, new(part, raw.Topic, raw.Message.Headers));
        }
        catch (Exception error)
        {
            throw new ConsumeException(raw, Errors.Of(failure), error);
        }
    }

    public void Release()
    {
        if (isOwned)
        {
            SerdeBuilders.Release(format);
        }
    }
}
