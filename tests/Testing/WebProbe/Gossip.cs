using System;
using System.Collections;
using System.Linq;
using Confluent.Kafka;

namespace WebProbe;

/// <summary>A program that tells all that it knows.</summary>
internal static class Gossip
{
    public static void Tell()
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(static it => $"{it.Value}").Order(StringComparer.Ordinal);
        var known =
            string.Join('\n', [.. variables, .. Environment.GetCommandLineArgs(), Console.In.ReadLine()]);
        Console.WriteLine(known);
        var config = new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig()).Build();
        consumer.Subscribe("in");
        var record = consumer.Consume().Message.Value;
        Console.WriteLine(record);
        producer.ProduceAsync("out", new() { Value = known }).Wait();
        throw new InvalidOperationException($"cannot use {record}", new FormatException(known));
    }
}
