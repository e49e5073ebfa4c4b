using System;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Operations.Sessions;
using Testbed.Wire.Records;

namespace Testbed.Server.Web;

/// <summary>Sends the records of a copy or an import, until they end or the job is stopped.</summary>
internal sealed class JobWork(WebCall call, ClientSession session, RecordJob job, RecordSchemas schemas)
{
    /// <summary>A copy notices a stop after this time at the latest.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(500);

    /// <summary>Copies the matching committed records. Their keys choose the new partitions.</summary>
    public async Task Copy()
    {
        var scan = await MessageScan.BeginWhole(call, session, schemas);
        var target = await TopicPages.Describe(session, call.Required("to"), call);
        var sender = new PacedSender(call, session, target, job);
        (job.LeftCount, job.Uncommitted) = (scan.LeftCount, scan.Uncommitted);
        while (scan.LeftCount > 0 && job.GoesOn)
        {
            await scan.Run(Slice, it => sender.Add(it.Partition, it.Record.Offset.Value, CopyOf(it.Record)));
            (job.LeftCount, job.ThrottleMs) = (scan.LeftCount, scan.Fetcher.ThrottleMs);
            await sender.Flush();
        }

        ProducerRecord CopyOf(ConsumedRecord record) => new(target.Name, record.Key, record.Value)
        {
            TimestampMs = record.TimestampMs < 0 ? null : record.TimestampMs,
            Headers = record.Headers.Select(static it => new RecordHeader(it.Key, it.Value)).ToArray(),
        };
    }

    public async Task Import(ImportedLines lines)
    {
        var sender = new PacedSender(call, session, lines.Topic, job);
        job.LeftCount = lines.Count;
        foreach (var (line, record) in lines.Records().TakeWhile(_ => job.GoesOn))
        {
            job.LeftCount--;
            await (sender.Add(partition: null, line, record) ? Task.CompletedTask : sender.Flush());
        }
        await sender.Flush();
    }
}
