using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>The whole data of a call, of which its line in the journal shows only the beginning.</summary>
/// <param name="call">The call, to which this object keeps no reference.</param>
internal sealed class CallValues(ServiceCall call)
{
    private const int BodyBytesMax = 2_048;

    private static readonly char[] Separators = [.. " \t\r\n\"\\{}[](),:/=?&"];

    private readonly string _target = $"{call.Kind} {call.Target}";
    private readonly IReadOnlyList<string>? _keys = call.Access?.Keys;
    private readonly byte[]? _body = call.Body?[..Math.Min(call.Body.Length, BodyBytesMax)];

    // The offset in the words of a read could be taken for an id.
    private readonly string _text = call is { Kind: ServiceCallKind.Consume, Cause: { } record }
        ? $"read {record.Content}"
        : call.Words;

    public JournalEntry Entry { get; } = call.Entry!;

    /// <summary>True if a service has received this call, and makes further calls to answer it.</summary>
    public bool IsServed { get; } = call.Kind == ServiceCallKind.HttpServe;

    /// <summary>The number of the journal's last entry when the call ended; null before that.</summary>
    public int? LastNumber { get; set; }

    public static string[] WordsOf(string text) =>
        text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Returns each word with its field. That is the index of a statement's parameter, or else the word
    /// before it, such as the name in JSON or the previous part of a path.
    /// </summary>
    public IEnumerable<(string Field, string Word)> Fields()
    {
        if (_keys is not null)
        {
            return _keys.SelectMany((key, at) => WordsOf(key).Select(word => ($"{_target} {at}", word)));
        }
        var words = WordsOf($"{_text} {Encoding.UTF8.GetString(_body ?? [])}");
        return words.Zip(words.Skip(1), (before, word) => ($"{_target} {before}", word)).Distinct();
    }
}
