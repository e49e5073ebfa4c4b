using System;
using System.Collections.Generic;
using System.IO;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations.Records;

namespace Testbed.Server.Web;

/// <summary>
/// The checked lines of an import. They are parsed again when they are sent, because small records take far
/// more memory than their text.
/// </summary>
internal sealed class ImportedLines(ReadOnlyMemory<byte> text, TopicDescription topic, bool keepsPartitions)
{
    public const string Advice = "use testbed produce --json";

    public TopicDescription Topic => topic;

    public long Count { get; private set; }

    /// <summary>Reads the body of a request, and throws at its first invalid line.</summary>
    public static async Task<ImportedLines> Read(WebCall call, TopicDescription topic)
    {
        var body = await call.Body(WebLimits.ImportBytes, Advice);
        var lines = new ImportedLines(AsUtf8(body), topic, call["partitions"] == "keep");
        foreach (var (line, record) in lines.Records())
        {
            RecordSender.ThrowIfNoPartition(record, line, topic.Partitions.Count);
            lines.Count++;
        }
        return lines;
    }

    public IEnumerable<(long Line, ProducerRecord Record)> Records()
    {
        var (format, rest) = (new JsonRecordFormat(topic.Name), text);
        for (var number = 1L; !rest.IsEmpty; number++)
        {
            var line = rest.Span.IndexOf((byte)'\n') is >= 0 and var end ? rest[..(end + 1)] : rest;
            rest = rest[line.Length..];
            if (line.Length > WebLimits.RecordBytes)
            {
                throw WebCall.Refusal(
                    413,
                    $"line {number} is longer than the limit of {WebLimits.RecordBytes} bytes; {Advice}");
            }
            if (!format.IsBlank(line = line.TrimEnd("\r\n"u8)))
            {
                var record = format.Read(line, number);
                yield return (number, keepsPartitions ? record : record with { Partition = null });
            }
        }
    }

    private static ReadOnlyMemory<byte> AsUtf8(ArraySegment<byte> body)
    {
        using var input = new Utf8Stream(new MemoryStream(body.Array!, 0, body.Count));
        using var output = new MemoryStream(body.Count);
        input.CopyTo(output);
        return output.GetBuffer().AsMemory(0, (int)output.Length);
    }
}
