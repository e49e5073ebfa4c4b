using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using System.Text;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Verdicts;

/// <summary>
/// Replaces the values of fields with names like password or token, before records are saved. Each value gets
/// its own stand-in, so equal records stay equal and different ones stay different.
/// </summary>
internal sealed class SecretFilter
{
    /// <summary>A shorter text would also be found inside other values.</summary>
    private const int LengthMin = 4;

    /// <summary>In a message, a value may be cut off after so many characters.</summary>
    private const int StartLength = 8;

    private const string Cut = "...";

    private readonly Dictionary<string, string> _standIns = [];
    private readonly List<string> _secrets;    // the longest first, because one may contain another

    public SecretFilter(IReadOnlyList<RunRecord> runs)
    {
        var values =
            from run in runs.Concat(runs.Select(static run => run.AfterRestart).OfType<RunRecord>())
            from record in run.Written.Concat(run.Refused).Concat(run.Inputs.Select(static it => it.Record))
            from field in record.Fields
            where Patterns.IsSecretName(field.Path) && IsText(field)
            select field.Value.Trim('"');
        foreach (var value in values.Where(static value => value.Length >= LengthMin))
        {
            _standIns.TryAdd(value, $"hidden{_standIns.Count + 1:D4}");
        }
        _secrets = [.. _standIns.Keys.OrderByDescending(static secret => secret.Length)];
    }

    [return: NotNullIfNotNull(nameof(text))]
    public string? Hide(string? text)
    {
        foreach (var secret in text is null ? [] : _secrets)
        {
            text = text!.Replace(secret, _standIns[secret], StringComparison.Ordinal);
            text = HideStart(text, secret);
        }
        return text;
    }

    public RunRecord Hide(RunRecord run) => _secrets is [] ? run : run with
    {
        Inputs = [.. run.Inputs.Select(input => input with { Record = Hide(input.Record) })],
        Written = [.. run.Written.Select(Hide)],
        Refused = [.. run.Refused.Select(Hide)],
        DumpFailure = Hide(run.DumpFailure),
        Check = run.Check is null ? null : new(Hide(run.Check.Failure)),
        Problem = Hide(run.Problem),
        Stall = Hide(run.Stall),
        AfterRestart = run.AfterRestart is null ? null : Hide(run.AfterRestart),
    };

    /// <summary>A stand-in in place of a bare number or word would break the JSON around it.</summary>
    private static bool IsText(ComparedField field) =>
        field.Value.StartsWith('"') || !ComparedRecord.IsWithin(field.Path, "value");

    private string HideStart(string text, string secret)
    {
        var start = text.IndexOf(secret[..Math.Min(StartLength, secret.Length)], StringComparison.Ordinal);
        if (start < 0)
        {
            return text;
        }
        var end = start + text.AsSpan(start).CommonPrefixLength(secret);
        return text.AsSpan(end).StartsWith(Cut) ? text[..start] + HideStart(text[end..], secret) : text;
    }

    private ComparedRecord Hide(ComparedRecord record) => record with
    {
        Shown = Hide(record.Shown),
        Fields = [.. record.Fields.Select(field => field with { Value = Hide(field.Value) })],
        Value = Hide(record.Value),
        RawValue = Hide(record.RawValue),
    };

    /// <summary>Latin-1 maps each byte to one character, so binary data survives.</summary>
    private byte[]? Hide(byte[]? bytes)
    {
        if (bytes is null)
        {
            return null;
        }
        var text = Encoding.Latin1.GetString(bytes);
        foreach (var secret in _secrets)
        {
            var encoded = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(secret));
            text = text.Replace(encoded, _standIns[secret], StringComparison.Ordinal);
        }
        return Encoding.Latin1.GetBytes(text);
    }
}
