using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Comparisons;

namespace Testbed.Testing.Processes.Verdicts;

/// <summary>Applies a <see cref="SecretFilter"/> to the records of a run.</summary>
internal static class RecordSecrets
{
    public static void AddRun(this SecretFilter secrets, RunRecord run)
    {
        secrets.AddRecords([.. run.Written, .. run.Refused, .. run.Inputs.Select(static it => it.Record)]);
        if (run.AfterRestart is { } later)
        {
            secrets.AddRun(later);
        }
    }

    public static void AddRecords(this SecretFilter secrets, IEnumerable<ComparedRecord> records)
    {
        foreach (var record in records)
        {
            secrets.AddText(record.Value);

            // The fields of a URL or a key lack the text around them, by which a secret may be known.
            secrets.AddText($"/{Joined(record, "path.part", '/')}");
            secrets.AddText(Joined(record, "key.word", ' '));
            foreach (var field in record.Fields.Where(static it => ComparedRecord.IsWithin(it.Path, "query")))
            {
                secrets.AddText($"?{field.Path["query.".Length..]}={field.Value}");
            }
            foreach (var field in record.Fields.Where(IsText))
            {
                secrets.AddValue(field.Path, field.Value is ['"', .. var text, '"'] ? text : field.Value);
            }
        }
    }

    public static RunRecord HideInRun(this SecretFilter secrets, RunRecord run) => run with
    {
        Inputs = [.. run.Inputs.Select(input => input with { Record = Hide(secrets, input.Record) })],
        Written = [.. run.Written.Select(it => Hide(secrets, it))],
        Refused = [.. run.Refused.Select(it => Hide(secrets, it))],
        AfterRestart = run.AfterRestart is null ? null : secrets.HideInRun(run.AfterRestart),
    };

    /// <summary>Puts numbered fields together again. As a text, part10 is sorted before part2.</summary>
    private static string Joined(ComparedRecord record, string prefix, char separator) => string.Join(
        separator,
        record.Fields.Where(it => it.Path.StartsWith(prefix, StringComparison.Ordinal))
            .OrderBy(static it => it.Path.Length)
            .Select(static it => it.Value));

    /// <summary>A stand-in in place of a bare number or word would break the JSON around it.</summary>
    private static bool IsText(ComparedField field) =>
        field.Value.StartsWith('"') || !ComparedRecord.IsWithin(field.Path, "value");

    private static ComparedRecord Hide(SecretFilter secrets, ComparedRecord record) => record with
    {
        Shown = secrets.HideInRecord(record.Shown),
        Fields = [.. record.Fields.Select(field => field with { Value = secrets.HideInRecord(field.Value) })],
        Value = Hide(secrets, record.Value),
        RawValue = Hide(secrets, record.RawValue),
    };

    /// <summary>Latin-1 maps each byte to one character, so binary data survives.</summary>
    private static byte[]? Hide(SecretFilter secrets, byte[]? bytes) => bytes is null
        ? null
        : Encoding.Latin1.GetBytes(secrets.HideInRecord(Encoding.Latin1.GetString(bytes)));
}
