using System;
using System.Collections.Generic;
using System.Globalization;
using Testbed.Client;
using Testbed.Compression;

namespace Testbed.Runner;

/// <summary>Reads the settings of Kafka's producer that matter for its speed.</summary>
internal static class ProducerSettings
{
    /// <summary>Returns null if the setting is not a producer's.</summary>
    public static ProducerOptions? Apply(ProducerOptions options, KeyValuePair<string, string> setting)
    {
        var text = setting.Value.Trim();
        return setting.Key switch
        {
            "acks" when text is "all" or "-1" => options with { Acks = Acks.All },
            "acks" when text is "0" or "1" =>
                options with { Acks = text == "0" ? Acks.None : Acks.Leader, IsIdempotent = false },
            "acks" => throw Wrong("all, 1 or 0"),
            "enable.idempotence" => bool.TryParse(text, out var isOn)
                ? options with { IsIdempotent = isOn && options.Acks == Acks.All }
                : throw Wrong("true or false"),
            "compression.type" => text is "none" or "gzip" or "snappy" or "lz4" or "zstd"
                ? options with { Codec = Enum.Parse<CompressionCodec>(text, ignoreCase: true) }
                : throw Wrong("none, gzip, snappy, lz4 or zstd"),
            "linger.ms" => options with { LingerMs = Number(0, 10_000) },
            "batch.size" => options with { BatchSizeBytes = Number(1, 1 << 30) },
            "buffer.memory" => options with { BufferBytesMax = Number(1, int.MaxValue) },
            "max.request.size" => options with { RequestBytesMax = Number(1, 1 << 30) },
            "max.in.flight.requests.per.connection" => options with { InFlightMax = Number(1, 5) },
            _ => null,
        };

        int Number(int min, int max) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && number >= min && number <= max
                    ? number
                    : throw Wrong($"a whole number from {min} to {max}");

        CommandException Wrong(string expected) =>
            new($"{setting.Key}={text} must be {expected}", ExitCode.Usage);
    }
}
