using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Wire.Records;

namespace Testbed.Runner.Web;

/// <summary>
/// Finds, exports, imports and copies records for the console. Records have the JSON form of `testbed consume
/// --json`.
/// </summary>
internal sealed class MessagePages(WebCall call, ClientSession session)
{
    private const int PageRecords = 100;
    private const int PageBytesMax = 8 * 1024 * 1024;

    /// <summary>The browser shows the progress after this time, and asks to continue.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(2);

    public async Task Find()
    {
        var scan = await MessageScan.Begin(call, session, PageRecords);
        var isNewest = call["from"] == "newest";
        var (found, sizeBytes) = (new List<(long TimeMs, byte[] Json)>(), 0L);
        await scan.Run(
            isNewest ? 5 * Slice : Slice,
            (partition, record) =>
            {
                var json = new ArrayBufferWriter<byte>();
                Write(json, scan.Topic, partition, record);
                found.Add((record.TimestampMs, json.WrittenSpan.ToArray()));
                sizeBytes += json.WrittenCount;
                return sizeBytes < PageBytesMax && (isNewest || found.Count < PageRecords);
            },
            static () => Task.CompletedTask);
        var shown = isNewest ? found.OrderBy(static it => it.TimeMs).TakeLast(PageRecords).Reverse() : found;
        await Respond(scan, new { records = shown.Select(static it => JsonElement.Parse(it.Json)) });
    }

    /// <summary>Fails if an export would, because a page cannot show why a download has failed.</summary>
    public async Task CheckExport() => await call.Respond(new { left = (await BeginWhole()).LeftCount });

    public async Task Export()
    {
        var scan = await BeginWhole();
        var body = call.Http.Response.BodyWriter;
        call.Http.Response.ContentType = "application/x-ndjson";
        while (scan.LeftCount > 0)
        {
            await scan.Run(
                TimeSpan.MaxValue,
                (partition, record) =>
                {
                    Write(body, scan.Topic, partition, record);
                    body.Write("\n"u8);
                    return true;
                },
                async () => await body.FlushAsync(call.Cancel));
        }
    }

    /// <summary>Sends the lines of the body. It sends none if one of them is invalid.</summary>
    public async Task Import()
    {
        var topic = await TopicPages.Describe(session, call.Required("topic"), call);
        await using var body = new Utf8Stream(await call.Body());
        var reader = new LineReader(body, ProduceLimits.RecordBytesMax);
        var (format, keepsPartitions) = (new JsonRecordFormat(topic.Name), call["partitions"] == "keep");
        var records = new List<(long Line, ProducerRecord Record)>();
        for (var first = 1L; reader.Read() is { Count: > 0 } lines; first = reader.Count + 1)
        {
            foreach (var (index, text) in lines.Index().Where(it => !format.IsBlank(it.Item)))
            {
                var record = format.Read(text, first + index);
                records.Add((first + index, keepsPartitions ? record : record with { Partition = null }));
                RecordSender.ThrowIfNoPartition(records[^1].Record, first + index, topic.Partitions.Count);
            }
        }
        var sender = await RecordSender.Open(session, RecordSender.Durable, topic.Name, "line", call.Cancel);
        await sender.Send(records, call.Cancel);
        await call.Respond(new { stored = await Finish(sender) });
    }

    /// <summary>Copies one slice of the matching records. Their keys choose the new partitions.</summary>
    public async Task Copy()
    {
        var scan = await BeginWhole();
        var target = (await TopicPages.Describe(session, call.Required("to"), call)).Name;
        if (target == call.Required("topic"))
        {
            throw WebCall.Refusal(400, "this would duplicate the records; copy them to another topic");
        }
        var sender = await RecordSender.Open(session, RecordSender.Durable, target, "offset", call.Cancel);
        var records = new List<(long Offset, ProducerRecord Record)>();
        await scan.Run(
            Slice,
            (_, it) =>
            {
                records.Add((it.Offset.Value, new ProducerRecord(target, it.Key, it.Value)
                {
                    TimestampMs = it.TimestampMs < 0 ? null : it.TimestampMs,
                    Headers = it.Headers.Select(static one => new RecordHeader(one.Key, one.Value)).ToArray(),
                }));
                return true;
            },
            async () =>
            {
                await sender.Send(records, call.Cancel);
                records.Clear();
            });
        await Respond(scan, new { stored = await Finish(sender) });
    }

    private static async Task<long> Finish(RecordSender sender)
    {
        await sender.Finish();
        return sender.Tally is { FailedCount: > 0 } it
            ? throw new CommandException(
                $"{it.StoredCount} records were stored and {it.FailedCount} were not; {it.Failures[0]}")
            : sender.Tally.StoredCount;
    }

    private static void Write(
        IBufferWriter<byte> output, string topic, int partition, in ConsumedRecord record)
    {
        using var json = new Utf8JsonWriter(output, JsonStyle.Writing);
        JsonRecordPrinter.Write(json, topic, partition, record);
    }

    private async Task<MessageScan> BeginWhole() =>
        await MessageScan.Begin(call, session, PageRecords) is var scan && scan.Unavailable is [var lost, ..]
            ? throw new CommandException($"partition {lost} has no leader, so its records would be missing")
            : scan;

    private Task Respond(MessageScan scan, object result) => call.Respond(
        new { result, scan.Cursor, scan.Unavailable, scanned = scan.ScannedCount, left = scan.LeftCount });
}
