using System;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;
using Streamiz.Kafka.Net.Table;

namespace Analytics;

/// <summary>Counts the words of "lines", and writes each new count to "counts".</summary>
public sealed class WordCount : IStreamJob
{
    public void Define(StreamBuilder builder) => builder.Stream<string, string>("lines")
        .FlatMapValues((line, _) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .GroupBy((_, word, _) => word)
        .Count(InMemory.As<string, long>("counts").WithValueSerdes<Int64SerDes>())
        .ToStream()
        .MapValues((count, _) => $"{count}")
        .To("counts");
}
