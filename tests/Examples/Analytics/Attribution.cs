using System;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.State;
using Streamiz.Kafka.Net.Stream;

namespace Analytics;

/// <summary>Joins each purchase with the clicks of the same user within five minutes of it.</summary>
public sealed class Attribution : IStreamJob
{
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    public void Define(StreamBuilder builder)
    {
        var windows = JoinWindowOptions.Of(Window);
        var size = TimeSpan.FromMilliseconds(windows.Size);
        var retention = size + TimeSpan.FromMilliseconds(windows.GracePeriodMs);
        var stores = StreamJoinProps.With<string, string, string>(
            Stores.InMemoryWindowStore("clicks", retention, size, retainDuplicates: true),
            Stores.InMemoryWindowStore("purchases", retention, size, retainDuplicates: true));
        var purchases = builder.Stream<string, string>("purchases");
        builder.Stream<string, string>("clicks")
            .Join(purchases, (click, purchase) => $"{click} -> {purchase}", windows, stores)
            .To("attributions");
    }
}
