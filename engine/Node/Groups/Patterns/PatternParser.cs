using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>
/// Parses regular expressions in RE2 syntax. RE2 has no backreferences and no lookaround, so matching takes
/// linear time.
/// </summary>
internal sealed class PatternParser(string pattern)
{
    public const int RepeatMax = 1000;
    private const int DepthMax = 200;

    private readonly PatternText _text = new(pattern);
    private bool _ignoresCase;
    private int _depth;

    /// <summary>Returns the syntax tree, or null and an error message if the pattern is invalid.</summary>
    public PatternNode? Parse(out string? problem)
    {
        var node = Choice();
        if (!_text.IsAtEnd)
        {
            _text.Fail("a ) has no matching (");
        }
        problem = _text.Problem;
        return problem is null ? node : null;
    }

    private PatternNode Choice()
    {
        var parts = new List<PatternNode> { Sequence() };
        while (_text.Take("|"))
        {
            parts.Add(Sequence());
        }
        return parts.Count == 1 ? parts[0] : new PatternNode(PatternKind.Choice) { Parts = parts };
    }

    private PatternNode Sequence()
    {
        var parts = new List<PatternNode>();
        while (!_text.IsAtEnd && _text.Next is not ('|' or ')'))
        {
            var first = _text.Next;
            if (_text.Take("\\Q"))
            {
                Quote(parts);
            }
            else if (TakeCounts(out _, out _))
            {
                _text.Fail($"there is nothing before {first} to repeat");
            }
            else
            {
                parts.Add(Repeated(Atom()));
            }
        }
        return new PatternNode(PatternKind.Sequence) { Parts = parts };
    }

    private PatternNode Repeated(PatternNode node)
    {
        if (!TakeCounts(out var min, out var max))
        {
            return node;
        }
        _text.Take("?");    // a lazy quantifier makes no difference when the whole name must match
        var again = _text.Next;
        if (TakeCounts(out _, out _))
        {
            _text.Fail($"{again} follows another quantifier; put the inner repetition in parentheses");
        }
        return new PatternNode(PatternKind.Repeat) { Parts = [node], Min = min, Max = max };
    }

    private bool TakeCounts(out int min, out int max)
    {
        (min, max) = (0, PatternNode.Unbounded);
        switch (_text.Next)
        {
            case '*':
                _text.Take();
                return true;
            case '+':
                _text.Take();
                min = 1;
                return true;
            case '?':
                _text.Take();
                max = 1;
                return true;
            case '{':
                return TakeRange(out min, out max);
            default:
                return false;
        }
    }

    /// <summary>Parses {2}, {2,} or {2,3}. Any other text in braces is literal and is not consumed.</summary>
    private bool TakeRange(out int min, out int max)
    {
        var start = _text.Position;
        _text.Take();
        min = max = _text.TakeNumber();
        if (min >= 0 && _text.Take(","))
        {
            max = _text.Next == '}' ? PatternNode.Unbounded : _text.TakeNumber();
        }
        if (min < 0 || !_text.Take("}"))
        {
            _text.Position = start;
            return false;
        }
        if (min > RepeatMax || max > RepeatMax || (max >= 0 && max < min))
        {
            _text.Fail($"{{{min},{max}}} is not a valid repeat count; use min <= max <= {RepeatMax}");
        }
        return true;
    }

    private PatternNode Atom()
    {
        var letter = _text.Take();
        switch (letter)
        {
            case '(':
                return Group();
            case '[':
                return OneOf(new ClassParser(_text).Brackets(_ignoresCase));
            case '.':
                return PatternNode.OneOf(AsciiSet.All);
            case '^':
                return PatternNode.At('A');
            case '$':
                return PatternNode.At('z');
            case '\\' when _text.Next is 'A' or 'z' or 'b' or 'B':
                return PatternNode.At(_text.Take());
            case '\\':
                return OneOf(new ClassParser(_text).Escape());
            default:
                return OneOf(AsciiSet.Range(letter, letter));
        }
    }

    private PatternNode Group()
    {
        _depth++;
        var ignoredCase = _ignoresCase;
        if (_depth > DepthMax)
        {
            _text.Fail($"there are more than {DepthMax} nested parentheses");
        }
        else if (_text.Take("?") && !TakeKind())
        {
            _depth--;
            return PatternNode.Empty;    // (?flags) applies to the rest of the enclosing group
        }
        var node = Choice();
        if (!_text.Take(")"))
        {
            _text.Fail("a ( is not closed");
        }
        _ignoresCase = ignoredCase;
        _depth--;
        return node;
    }

    /// <summary>
    /// Parses the group name or flags after `(?`. Returns false for `(?flags)`, which has no body.
    /// </summary>
    private bool TakeKind()
    {
        if (_text.Take("P<") || _text.Take("<"))
        {
            if (_text.Next is '=' or '!' || _text.TakeUntil(">") is null or "")
            {
                _text.Fail("a named group must have the form (?P<name>...); lookbehind is not supported");
            }
            return true;
        }
        var isOn = true;
        while (true)
        {
            switch (_text.Take())
            {
                case 'i':
                    _ignoresCase = isOn;
                    break;
                case 's' or 'm' or 'U':
                    break;    // no effect: a topic name is one line, and greediness does not matter
                case '-' when isOn:
                    isOn = false;
                    break;
                case ':':
                    return true;
                case ')':
                    return false;
                default:
                    _text.Fail("(? must be followed by a name, by the flags i, m, s or U, or by a colon");
                    return true;
            }
        }
    }

    private void Quote(List<PatternNode> parts)
    {
        var end = _text.TakeUntil("\\E");
        while (end is null && !_text.IsAtEnd)
        {
            var letter = _text.Take();
            parts.Add(OneOf(AsciiSet.Range(letter, letter)));
        }
        foreach (var letter in end ?? "")
        {
            parts.Add(OneOf(AsciiSet.Range(letter, letter)));
        }
    }

    private PatternNode OneOf(AsciiSet letters) =>
        PatternNode.OneOf(_ignoresCase ? letters.Folded() : letters);
}
