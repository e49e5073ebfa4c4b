using System;
using System.Globalization;

namespace Testbed.Node.Controller;

/// <summary>
/// Checks the syntax of a java.util.regex pattern, the dialect that Kafka accepts. It validates groups,
/// character classes and quantifiers, but does not resolve names of groups or character properties.
/// </summary>
internal ref struct PatternSyntax
{
    private const string Escapes = "0123456789tnrfaecxuNdDsSwWvVhHRXpPkbBAGZzQE";

    private readonly ReadOnlySpan<char> _text;
    private int _at;
    private int _depth;         // number of open groups
    private bool _canRepeat;    // the previous token can take a quantifier

    private PatternSyntax(ReadOnlySpan<char> text) => _text = text;

    private readonly char Next => _at < _text.Length ? _text[_at] : '\0';

    public static bool IsValid(string text)
    {
        var syntax = new PatternSyntax(text);
        while (syntax._at < text.Length)
        {
            if (!syntax.Step())
            {
                return false;
            }
        }
        return syntax._depth == 0;
    }

    private bool Step()
    {
        var first = _text[_at++];
        var couldRepeat = _canRepeat;
        _canRepeat = first is not ('|' or '(' or '*' or '+' or '?' or '{');
        switch (first)
        {
            case '(':
                return OpenGroup();
            case ')':
                return _depth-- > 0;
            case '[':
                return PassClass();
            case '\\':
                return PassEscape();
            case '*' or '+' or '?':
                PassGreed();
                return couldRepeat;
            case '{':
                return PassCount();
            default:
                return true;
        }
    }

    /// <summary>
    /// Parses the start of a group: (, (?:, (?=, (?!, (?&gt;, (?&lt;=, (?&lt;!, (?&lt;name&gt;, (?flags: or
    /// (?flags).
    /// </summary>
    private bool OpenGroup()
    {
        _depth++;
        if (Next != '?')
        {
            return true;
        }
        _at++;
        if (Next == '<')
        {
            _at++;
            if (Next is '=' or '!')
            {
                _at++;
                return true;
            }
            return char.IsAsciiLetter(Next) && Pass(static letter => char.IsAsciiLetterOrDigit(letter), '>');
        }
        if (Next is '=' or '!' or '>')
        {
            _at++;
            return true;
        }
        while ("idmsuxU-".Contains(Next))
        {
            _at++;
        }
        // (?i) only sets flags for the enclosing group. Leave its ')' to the next step, which closes it.
        return Next is ':' ? ++_at > 0 : Next is ')';
    }

    private bool Pass(Predicate<char> isPart, char end)
    {
        while (isPart(Next))
        {
            _at++;
        }
        return Next == end && ++_at > 0;
    }

    /// <summary>Skips a character class. Classes can nest, and a leading ']' is a literal.</summary>
    private bool PassClass()
    {
        var open = 1;
        var isFirst = true;
        while (open > 0 && _at < _text.Length)
        {
            var letter = _text[_at++];
            if (letter == '\\' && !PassEscape())
            {
                return false;
            }
            open += letter == '[' ? 1 : letter == ']' && !isFirst ? -1 : 0;
            isFirst = letter == '[' || (isFirst && letter == '^');
        }
        return open == 0;
    }

    /// <summary>
    /// Skips an escape, including \Q up to \E or the end, and braced forms such as \p{Alpha}.
    /// </summary>
    private bool PassEscape()
    {
        if (_at == _text.Length)
        {
            return false;
        }
        var letter = _text[_at++];
        if (letter == 'Q')
        {
            var end = _text[_at..].IndexOf("\\E", StringComparison.Ordinal);
            _at = end < 0 ? _text.Length : _at + end + 2;
        }
        if (letter is 'p' or 'P' or 'N' or 'x' && Next == '{')
        {
            return Pass(static part => part is not ('}' or '\0'), '}');
        }
        return !char.IsAsciiLetterOrDigit(letter) || Escapes.Contains(letter);
    }

    /// <summary>
    /// Skips a quantifier such as {2}. {2,3} cannot occur, because the config value is split at commas.
    /// </summary>
    private bool PassCount()
    {
        var begin = _at;
        var isCount = Pass(char.IsAsciiDigit, '}')
            && int.TryParse(_text[begin..(_at - 1)], CultureInfo.InvariantCulture, out _);
        PassGreed();
        return isCount;
    }

    /// <summary>Skips the suffix of a reluctant (?) or possessive (+) quantifier.</summary>
    private void PassGreed() => _at += Next is '?' or '+' ? 1 : 0;
}
