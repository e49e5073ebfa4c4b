using System;
using System.Linq;
using System.Reflection;
using Confluent.Kafka;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.Kafka;

namespace Analytics;

/// <summary>
/// Makes Streamiz restore each store up to the end of its changelog. By itself it stops at the first
/// unfinished transaction, and so misses committed updates.
/// </summary>
internal sealed class FullRestoreSupplier(IStreamConfig settings)
    : DefaultKafkaClientSupplier(new KafkaLoggerAdapter(settings), settings), IKafkaSupplier
{
    IConsumer<byte[], byte[]> IKafkaSupplier.GetRestoreConsumer(ConsumerConfig config)
    {
        var uncommitted = new ConsumerConfig(config.ToDictionary())
        {
            IsolationLevel = IsolationLevel.ReadUncommitted,
        };
        var consumer = DispatchProxy.Create<IConsumer<byte[], byte[]>, RestoreConsumer>();
        ((RestoreConsumer)consumer).Parts = (GetRestoreConsumer(config), GetRestoreConsumer(uncommitted));
        return consumer;
    }
}

/// <summary>Reads records with one consumer, and looks up the ends of partitions with another.</summary>
public class RestoreConsumer : DispatchProxy
{
    internal (IDisposable Records, IDisposable Ends) Parts { get; set; }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var name = targetMethod!.Name;
        if (name == nameof(IDisposable.Dispose))
        {
            Parts.Ends.Dispose();
        }
        var target = name == nameof(IConsumer<,>.QueryWatermarkOffsets) ? Parts.Ends : Parts.Records;
        return targetMethod.Invoke(target, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
