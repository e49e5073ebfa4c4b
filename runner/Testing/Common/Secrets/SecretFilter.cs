using System;
using System.Collections;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Threading;

namespace Testbed.Testing.Common;

/// <summary>Collects the secrets of a test, and removes them from all that it prints or saves.</summary>
/// <remarks>
/// Each secret gets a stand-in of its own, such as hidden0001. So equal records stay equal, and different
/// ones stay different. A secret that was not collected is still hidden where its name or form shows it.
/// A password such as "test" or "postgres" is also a word of our own sentences, where a stand-in would give
/// it away. So such a word is searched for only in logs and records. Thread-safe.
/// </remarks>
internal sealed partial class SecretFilter
{
    /// <summary>A shorter text would also be found inside other values.</summary>
    private const int LengthMin = 4;

    private const int MiddleLengthMin = 6;
    private const int StartBytes = 16 * 1024;
    private const string Cut = "...";

    private readonly Lock _lock = new();
    private readonly HashSet<string> _secrets = [];
    private readonly Dictionary<string, List<Spelling>> _byStart = [];    // the longest first
    private readonly List<string> _cleanTexts = [];

    /// <summary>Collects the variables of this process, which its children inherit.</summary>
    public void AddEnvironment()
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(static it => (Name: $"{it.Key}", Value: $"{it.Value}"))
            .Where(static it => it.Name is not ("PWD" or "OLDPWD"));
        foreach (var (name, value) in variables.OrderBy(static it => it.Name, StringComparer.Ordinal))
        {
            AddValue(name, value);
        }
    }

    public void AddText(string text) => Add(SecretForms.In(text));

    public void AddText(ReadOnlySpan<byte> bytes) => AddText(Encoding.UTF8.GetString(bytes));

    /// <summary>For a simulator, which sees each record in each of many runs.</summary>
    public void AddStart(ReadOnlySpan<byte> bytes) => AddText(bytes[..Math.Min(bytes.Length, StartBytes)]);

    public void AddValue(string name, string value) => Add(SecretForms.InValue(name, value));

    public void AddArguments(IReadOnlyList<string> words) =>
        Add(words.SelectMany((_, index) => SecretForms.InArgument(words, index)));

    public void Add(IEnumerable<FoundSecret> found)
    {
        lock (_lock)
        {
            var values = found.SelectMany(static it => new[] { it.Value, it.Unquoted })
                .Where(it => !_secrets.Contains(it));
            foreach (var secret in values.SelectMany(SecretSpellings.PartsOf).Where(_secrets.Add))
            {
                Index(secret, $"hidden{_secrets.Count:D4}");
            }
        }
    }

    /// <summary>Lets a text pass unchanged, because it names variables in place of its secrets.</summary>
    public void AddClean(string text)
    {
        lock (_lock)
        {
            _cleanTexts.Add(text);
        }
    }

    /// <summary>Hides the secrets in a message.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public string? Hide(string? text)
    {
        lock (_lock)
        {
            if (text is not null && _cleanTexts.Find(text.Contains) is { } clean)
            {
                return string.Join(clean, text.Split(clean).Select(Hide));
            }
            return text is null ? null : SecretForms.Hide(Replace(text, hidesWords: false));
        }
    }

    /// <summary>Hides the secrets in the output of a user's program.</summary>
    public string HideInLog(string text) => SecretForms.Hide(HideInRecord(text));

    /// <summary>Replaces only collected secrets, so that different values stay different.</summary>
    public string HideInRecord(string text)
    {
        lock (_lock)
        {
            return Replace(text, hidesWords: true);
        }
    }

    /// <summary>Hides the secrets in each string of a document.</summary>
    public JsonNode? HideInJson(JsonNode? json) => json switch
    {
        JsonObject members =>
            new JsonObject(members.Select(it => KeyValuePair.Create(it.Key, HideInJson(it.Value)))),
        JsonArray items => new JsonArray([.. items.Select(HideInJson)]),
        _ when json?.GetValueKind() == JsonValueKind.String => Hide(json.GetValue<string>()),
        _ => json?.DeepClone(),
    };

    [GeneratedRegex(@"^([a-z]{1,12}|\d{1,5})$", RegexOptions.ExplicitCapture, SecretForms.MatchMsMax)]
    private static partial Regex Word();

    private static bool IsLetterAt(string text, int index) =>
        index >= 0 && index < text.Length && char.IsLetterOrDigit(text[index]);

    private void Index(string secret, string standIn)
    {
        foreach (var text in SecretSpellings.Of(secret).Distinct().Where(static it => it.Length >= LengthMin))
        {
            var start = text[..LengthMin];
            var spellings = _byStart[start] = _byStart.GetValueOrDefault(start) ?? [];
            var place = spellings.FindLastIndex(it => it.Text.Length >= text.Length) + 1;
            spellings.Insert(place, new(text, standIn, Word().IsMatch(text)));
        }
    }

    private string Replace(string text, bool hidesWords)
    {
        if (_byStart.Count == 0)
        {
            return text;
        }
        var found = Find(text, hidesWords).ToList();
        foreach (var (decoded, places) in SecretSpellings.DecodingsOf(text))
        {
            found.AddRange(
                Find(decoded, hidesWords).Select(it => (places[it.Start], places[it.End], it.StandIn)));
        }

        // One reading may show a whole secret, and another only a part of it.
        var (result, done) = (new StringBuilder(), 0);
        foreach (var (start, end, standIn) in found.OrderBy(static it => (it.Start, -it.End)))
        {
            if (end > done)
            {
                result.Append(text.AsSpan(Math.Min(done, start)..start)).Append(standIn);
                done = end;
            }
        }
        return result.Append(text.AsSpan(done)).ToString();
    }

    private IEnumerable<(int Start, int End, string StandIn)> Find(string text, bool hidesWords)
    {
        for (var at = 0; at < text.Length; at++)
        {
            if ((StartAt(text, at, hidesWords) ?? MiddleAt(text, at)) is var (standIn, length))
            {
                yield return (at, at + length, standIn);
                at += length - 1;
            }
        }
    }

    /// <summary>Finds a whole secret, or the beginning of one in a message that was cut short.</summary>
    private (string StandIn, int Length)? StartAt(string text, int at, bool hidesWords)
    {
        var rest = text.AsSpan(at);
        if (rest.Length < LengthMin
            || !_byStart.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(rest[..LengthMin], out var all))
        {
            return null;
        }
        foreach (var (spelling, standIn, isWord) in all)
        {
            var length = rest.CommonPrefixLength(spelling);
            var isFound = isWord
                ? hidesWords && length == spelling.Length
                    && !IsLetterAt(text, at - 1) && !IsLetterAt(text, at + length)
                    && !rest[length..].StartsWith("://")
                : Ends(rest, length, spelling.Length);
            if (isFound)
            {
                return (standIn, length);
            }
        }
        return null;
    }

    /// <summary>Finds the rest of a secret in a message that has left out its beginning.</summary>
    private (string StandIn, int Length)? MiddleAt(string text, int at)
    {
        var rest = text.AsSpan(at);
        if (!text.AsSpan(0, at).EndsWith(Cut) || rest.Length < MiddleLengthMin || rest[0] is ' ' or '"')
        {
            return null;
        }
        foreach (var (spelling, standIn, isWord) in _byStart.Values.SelectMany(static it => it))
        {
            var start = isWord ? -1 : spelling.AsSpan().IndexOf(rest[..MiddleLengthMin]);
            var length = start < 0 ? 0 : rest.CommonPrefixLength(spelling.AsSpan(start));
            if (length > 0 && Ends(rest, length, spelling.Length - start))
            {
                return (standIn, length);
            }
        }
        return null;
    }

    /// <summary>The dots of a cut may happen to match those of a secret, as in a JSON Web Token.</summary>
    private static bool Ends(ReadOnlySpan<char> rest, int matchedLength, int wholeLength) =>
        matchedLength == wholeLength || rest[rest[..matchedLength].TrimEnd('.').Length..].StartsWith(Cut);

    private readonly record struct Spelling(string Text, string StandIn, bool IsWord);
}
