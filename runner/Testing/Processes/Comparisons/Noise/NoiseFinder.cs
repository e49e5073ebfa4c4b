using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Schemas;

namespace Testbed.Testing.Processes.Comparisons;

/// <summary>Decides whether a field differs between two runs without faults for a harmless reason.</summary>
/// <remarks>
/// A service that stamps each invoice with the time writes other invoices in each run. So does a service
/// whose threads lose updates of a total. Only the first difference may be hidden, so a difference is noise
/// only if it looks like a time, a random or counted id, a host or a duration. There are four kinds of
/// evidence, and the first that explains the whole difference wins:
/// <list type="number">
/// <item>The text has a known form, such as a UUID. Only that part of the value is masked.</item>
/// <item>The numbers count up without gaps, as the ids of a database do.</item>
/// <item>The field's name says what it is, as elapsedMs does.</item>
/// <item>The values are short bytes that never come twice.</item>
/// </list>
/// A value that comes from an input is never noise, whatever it looks like.
/// </remarks>
/// <param name="path">The field.</param>
/// <param name="one">The records of one run.</param>
/// <param name="other">The records of the other run.</param>
/// <param name="links">The inputs.</param>
internal sealed class NoiseFinder(
    string path, IReadOnlyList<ComparedRecord> one, IReadOnlyList<ComparedRecord> other, InputLinks links)
{
    private const int RandomDigitsMin = 15;
    private const int RandomLettersMin = 16;
    private const int CopiedLengthMin = 6;

    /// <summary>A longer value of a record has more in it than an id or a time.</summary>
    private const int WholeBytesMax = 16;

    private readonly List<string> _ours = ValuesOf(path, one);
    private readonly List<string> _theirs = ValuesOf(path, other);

    private IEnumerable<string> All => _ours.Concat(_theirs);

    private bool AreDisjoint => !_ours.Intersect(_theirs).Any();

    /// <summary>Returns null if the difference does not look like noise.</summary>
    /// <param name="explains">Whether the runs are equal with a mask.</param>
    /// <param name="known">The mask that earlier runs have shown, which the result includes.</param>
    public FieldMask? Find(Func<FieldMask, bool> explains, FieldMask? known)
    {
        if (All.Any(IsBinary))
        {
            return OfBytes() ?? OfName();
        }
        var whole = new[] { OfCounter(), OfName() }.OfType<FieldMask>();
        return OfForms(explains, known) ?? whole.FirstOrDefault(explains);
    }

    private static List<string> ValuesOf(string path, IEnumerable<ComparedRecord> records) =>
    [
        .. from record in records
           from field in record.Fields
           where field.Path == path && !field.IsBlank
           select field.Value,
    ];

    private static bool IsBinary(string value) =>
        value.TrimStart('"').StartsWith("0x", StringComparison.Ordinal);

    private static bool LooksRandom(string word)
    {
        var digitCount = word.Count(char.IsAsciiDigit);
        var letterCount = word.Count(char.IsAsciiLetter);
        if (letterCount == 0)
        {
            return digitCount >= RandomDigitsMin;
        }
        var capitalCount = word.Count(char.IsAsciiLetterUpper);
        var hasMixedCase = Math.Min(capitalCount, letterCount - capitalCount) * 4 > letterCount;
        return digitCount > 0 || hasMixedCase || word.All(char.IsAsciiHexDigit)
            || (letterCount >= RandomLettersMin && letterCount == word.Length);
    }

    /// <summary>Returns the numbers if they are all different and have no gap, and otherwise null.</summary>
    private static HashSet<long>? CountedUp(List<string> values)
    {
        var numbers = new HashSet<long>();
        foreach (var value in values)
        {
            var digits = value.Trim('"');
            if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                || !numbers.Add(number))
            {
                return null;
            }
        }
        return numbers.Count > 0 && numbers.Max() - numbers.Min() < numbers.Count ? numbers : null;
    }

    /// <summary>Tries all forms together, and then drops each that the difference does not need.</summary>
    private FieldMask? OfForms(Func<FieldMask, bool> explains, FieldMask? known)
    {
        // A word that is cut out of Base64 would have another length in the next run.
        var isBase64 = _ours.Except(_theirs).Any(HasTokenOfMixedCase);
        NoisePattern[] random = isBase64
            ? [NoisePattern.RandomToken, NoisePattern.RandomWord]
            : [NoisePattern.RandomWord, NoisePattern.RandomToken];
        foreach (var last in random)
        {
            var patterns = NoisePattern.Evident.Append(last).Union(known?.Patterns ?? []).ToList();
            if (!explains(MaskOf(patterns)))
            {
                continue;
            }
            foreach (var pattern in patterns.Except(known?.Patterns ?? []).Reverse().ToList())
            {
                List<NoisePattern> fewer = [.. patterns.Except([pattern])];
                patterns = fewer.Count > 0 && explains(MaskOf(fewer)) && !NeedsRandom(fewer, pattern)
                    ? fewer
                    : patterns;
            }
            if (AreMatchesNoise(patterns))
            {
                return MaskOf(patterns);
            }
        }
        return null;
    }

    /// <summary>A wide pattern can hide a time too, but would then pass for an id, or for no noise.</summary>
    private bool NeedsRandom(List<NoisePattern> fewer, NoisePattern dropped) =>
        fewer.Exists(static pattern => pattern.NeedsRandomMatches) && All.Any(dropped.Expression.IsMatch);

    private bool HasTokenOfMixedCase(string value) => NoisePattern.RandomWord.Expression.Matches(value)
        .Select(static match => match.Value)
        .Any(word => word.Skip(1).Any(char.IsAsciiLetterUpper) && word.Any(char.IsAsciiLetterLower)
            && !_theirs.Exists(theirs => theirs.Contains(word, StringComparison.Ordinal)));

    private FieldMask MaskOf(List<NoisePattern> patterns)
    {
        var kept = new HashSet<string>();
        foreach (var (index, pattern) in patterns.Index())
        {
            var earlier = new FieldMask(patterns[..index], kept);
            var ours = MatchesOf(pattern, _ours, earlier);
            var theirs = MatchesOf(pattern, _theirs, earlier);
            kept.UnionWith(pattern.KeepsCommonMatches ? ours.Intersect(theirs) : []);
            kept.UnionWith(ours.Union(theirs).Where(IsCopied));
        }
        return new(patterns, kept);
    }

    private HashSet<string> MatchesOf(NoisePattern pattern, IEnumerable<string> values, FieldMask earlier) =>
    [
        .. from value in values
           from match in pattern.Expression.Matches(earlier.Apply(new(path, value)) ?? "")
           select match.Value,
    ];

    private bool IsCopied(string text) => text.Length >= CopiedLengthMin && links.HasText(text);

    /// <summary>
    /// Whether the patterns hide anything, and most words that a wide one hides look random.
    /// </summary>
    private bool AreMatchesNoise(List<NoisePattern> patterns)
    {
        var mask = MaskOf(patterns);
        foreach (var (index, pattern) in patterns.Index().Where(static it => it.Item.NeedsRandomMatches))
        {
            var hidden = MatchesOf(pattern, All, mask with { Patterns = patterns[..index] });
            hidden.ExceptWith(mask.Kept);
            if (hidden.Count(LooksRandom) * 2 <= hidden.Count)
            {
                return false;
            }
        }
        return All.Any(value => mask.Apply(new(path, value)) != value);
    }

    /// <summary>A counter begins anew in each run, or goes on where the run before has ended.</summary>
    private FieldMask? OfCounter()
    {
        if (links.HasName(path) || CountedUp(_ours) is not { } ours || CountedUp(_theirs) is not { } theirs)
        {
            return null;
        }

        // A single number may as well be a count that has missed an update.
        var isSeries = Math.Min(ours.Count, theirs.Count) > 1 || ResultFields.NameOf(path) == "column1";
        return isSeries && (ours.SetEquals(theirs) || !ours.Overlaps(theirs)) && !links.AreCopiedNumbers(All)
            ? FieldMask.Of(NoisePattern.AnyNumber(NoiseKind.Id))
            : null;
    }

    private FieldMask? OfName()
    {
        var records = one.Concat(other).ToList();
        var sample = records.First(record => record.Fields.Any(field => field.Path == path));
        if (FieldNames.KindOf(path, sample) is not { } kind
            || !All.Any()
            || All.Any(value => links.IsCopied(new(path, value)) || IsCopied(value.Trim('"'))))
        {
            return null;
        }
        var numbers = NoisePattern.AnyNumber(kind);
        var areNumbers = All.All(numbers.Expression.IsMatch);

        // An id that both runs have, but for other records or not always, comes from a lookup.
        var mayBeLookedUp = !AreDisjoint && !(areNumbers && _ours.Count == _theirs.Count);
        if (kind == NoiseKind.Id
            && (mayBeLookedUp || _ours is [] || _theirs is [] || links.AreCopiedNumbers(All)))
        {
            return null;
        }
        return FieldMask.Of(areNumbers ? numbers : NoisePattern.AnyValue(kind));
    }

    private FieldMask? OfBytes()
    {
        var isShort = All.All(static value => value.Length <= "0x".Length + (2 * WholeBytesMax));
        return AreDisjoint && (isShort || path != FramedPart.Value)
            ? FieldMask.Of(NoisePattern.AnyValue(NoiseKind.Id)) with { IsBinary = true }
            : null;
    }
}
