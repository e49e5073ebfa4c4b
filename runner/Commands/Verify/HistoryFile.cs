using System.Linq;
using Testbed.Models.Histories;
using Testbed.Net;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Verify;

/// <summary>
/// Writes the sends, polls and seeks of all clients in their order, as one JSON object a line.
/// </summary>
internal static class HistoryFile
{
    public static void Write(string path, ClientHistory history)
    {
        var acknowledged = history.Partitions.SelectMany(static it => it.Positions)
            .Where(static it => !it.IsPolled)
            .ToLookup(static it => it.Record, static it => (long?)it.Offset);
        using var file = PrivateFiles.CreateText(path);
        foreach (var one in history.Events)
        {
            var offset = one.Record is null ? one.Offset + 1
                : one.IsPoll ? one.Offset
                : acknowledged[one.Record].FirstOrDefault();
            file.WriteLine(Output.Json(JsonOf(one, offset)));
        }
    }

    private static object JsonOf(HistoryEvent one, long? offset)
    {
        if (one is not { Operation: { } operation, Record.Identity: var record })
        {
            return new { Type = TypeOf(one), Partition = one.Partition.Name, Offset = offset };
        }
        return new
        {
            Type = TypeOf(one),
            Partition = one.Partition.Name,
            Offset = offset,
            record.Producer,
            Record = record.Sequence,
            Client = operation.Client.Name,
            Transaction = operation.IsTransaction ? operation.Transaction : (long?)null,
            Outcome = $"{operation.Outcome}".ToLowerInvariant(),
            EndedMs = operation.EndedAt == default ? (long?)null : operation.EndedAt.MsSince(default),
        };
    }

    private static string TypeOf(HistoryEvent one) =>
        one.Record is null ? "seek" : one.IsPoll ? "poll" : "send";
}
