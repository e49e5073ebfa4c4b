using System;
using System.Buffers;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations.Records;
using Testbed.Operations.Sessions;
using Testbed.Operations.Text;

namespace Testbed.Server.Web;

/// <summary>
/// Finds and exports records for the console, in the JSON form of `testbed consume --json`.
/// </summary>
internal sealed class MessagePages(WebCall call, ClientSession session, RecordSchemas schemas)
{
    /// <summary>The browser shows the progress after this time, and asks to continue.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(2);

    private static readonly JsonSerializerOptions Unescaped =
        new(JsonSerializerOptions.Web) { Encoder = JsonStyle.Writing.Encoder };

    public async Task Find()
    {
        var scan = await MessageScan.Begin(call, session, new(call, schemas) { IsForDisplay = true });
        var (page, skipped, firstSkipped) = (new RecordPage(), 0L, (string?)null);
        scan.OnTooLarge = problem => (skipped, firstSkipped) = (skipped + 1, firstSkipped ?? problem);
        await (call["from"] != "newest"
            ? scan.Run(Slice, it => page.Append(it.Record.TimestampMs, Json(scan.Topic, it)))
            : scan.Run(5 * Slice, it =>
            {
                page.KeepIfNew(it.Record.TimestampMs, Json(scan.Topic, it));
                return true;
            }));

        // The records are JSON already. The serializer would parse and copy them.
        var rest = JsonSerializer.SerializeToUtf8Bytes(
            Progress(scan, new { page.IsCut, skipped, firstSkipped, schemas.Outage }),
            JsonSerializerOptions.Web);
        call.Http.Response.ContentType = "application/json; charset=utf-8";
        await call.Write("""{"result":{"records":["""u8.ToArray());
        foreach (var (index, json) in page.Records.Index())
        {
            call.Http.Response.BodyWriter.Write(index == 0 ? [] : ","u8);
            await call.Write(json);
        }
        call.Http.Response.BodyWriter.Write("],"u8);
        await call.Write(rest.AsMemory("""{"result":{""".Length));
    }

    /// <summary>Begins as an export would, because a page cannot show why a download has failed.</summary>
    public async Task CheckExport()
    {
        var scan = await MessageScan.BeginWhole(call, session, schemas);
        (var left, scan.Fetcher.BytesMax) = (scan.LeftCount, 1);
        await scan.Run(Slice / 4, static _ => false);
        await call.Respond(new { left, scan.Uncommitted });
    }

    public async Task Export()
    {
        var scan = await MessageScan.BeginWhole(call, session, schemas);
        var lines = new ArrayBufferWriter<byte>();
        call.Http.Response.ContentType = "application/x-ndjson";
        while (scan.LeftCount > 0)
        {
            await scan.Run(Slice, record =>
            {
                Write(lines, scan.Topic, record);
                lines.Write("\n"u8);
                return lines.WrittenCount < WebLimits.PageBytes;
            });
            await call.Write(lines.WrittenMemory);
            lines.ResetWrittenCount();
        }
    }

    /// <summary>Encodes the JSON of the body with the latest schema of a subject.</summary>
    public async Task Encode() => await call.Respond(new
    {
        base64 = await schemas.Encode(
            call.Required("subject"),
            call["message"],
            await call.Body(WebLimits.DocumentBytes, ImportedLines.Advice)),
    });

    /// <summary>Adds decoded JSON as text, because a browser would round its 64-bit numbers.</summary>
    private static byte[] Json(string topic, in ScannedRecord it)
    {
        var json = new ArrayBufferWriter<byte>();
        Write(json, topic, it);
        if (it is { Key: null, Value: null })
        {
            return json.WrittenSpan.ToArray();
        }
        var decoded = JsonSerializer.SerializeToUtf8Bytes(new { it.Key, it.Value }, Unescaped);
        return [.. json.WrittenSpan[..^1], .. ",\"decoded\":"u8, .. decoded, (byte)'}'];
    }

    private static void Write(IBufferWriter<byte> output, string topic, in ScannedRecord it)
    {
        using var json = new Utf8JsonWriter(output, JsonStyle.Writing);
        JsonRecordWriter.Write(json, topic, it.Partition, it.Record);
    }

    private static object Progress(MessageScan scan, object result) => new
    {
        result,
        scan.Cursor,
        scan.Unavailable,
        scan.Uncommitted,
        scan.Depth,
        scan.Fetcher.ThrottleMs,
        scanned = scan.ScannedCount,
        left = scan.LeftCount,
    };
}
