using System.Globalization;

namespace Testbed.Node.Groups;

/// <summary>Parses the character classes ([...]) and backslash escapes of a regular expression.</summary>
internal sealed class ClassParser(PatternText text)
{
    /// <summary>Parses a character class. The opening bracket has already been consumed.</summary>
    public AsciiSet Brackets(bool ignoresCase)
    {
        var isNegated = text.Take("^");
        var letters = default(AsciiSet);
        var isFirst = true;
        while (isFirst || text.Next != ']')
        {
            if (text.IsAtEnd)
            {
                text.Fail("a [ is not closed");
                return letters;
            }
            isFirst = false;
            letters |= text.Take("[:") ? Posix() : Range();
        }
        text.Take();
        letters = ignoresCase ? letters.Folded() : letters;
        return isNegated ? ~letters : letters;
    }

    /// <summary>Parses an escape sequence. The backslash has already been consumed.</summary>
    public AsciiSet Escape()
    {
        var letter = text.Take();
        switch (letter)
        {
            case 'd':
                return LetterClasses.Digits;
            case 'D':
                return ~LetterClasses.Digits;
            case 's':
                return LetterClasses.Spaces;
            case 'S':
                return ~LetterClasses.Spaces;
            case 'w':
                return LetterClasses.Words;
            case 'W':
                return ~LetterClasses.Words;
            case 'p':
                return Category();
            case 'P':
                return ~Category();
            default:
                return Literal(letter) is var code and >= 0 ? AsciiSet.Range(code, code) : default;
        }
    }

    private AsciiSet Posix()
    {
        var isNegated = text.Take("^");
        if (text.TakeUntil(":]") is { } name && LetterClasses.Posix(name) is { } letters)
        {
            return isNegated ? ~letters : letters;
        }
        text.Fail("invalid POSIX class; use a name such as [:alpha:]");
        return default;
    }

    private AsciiSet Range()
    {
        var letter = text.Take();
        if (letter == '\\' && text.Next is 'd' or 'D' or 's' or 'S' or 'w' or 'W' or 'p' or 'P')
        {
            return Escape();
        }
        var first = letter == '\\' ? Literal(text.Take()) : letter;
        var start = text.Position;
        if (!text.Take("-") || text.Next == ']')
        {
            text.Position = start;
            return first < 0 ? default : AsciiSet.Range(first, first);
        }
        letter = text.Take();
        var last = letter == '\\' ? Literal(text.Take()) : letter;
        if (last < first)
        {
            text.Fail("a range in [] ends before it begins");
        }
        return first < 0 ? default : AsciiSet.Range(first, last);
    }

    /// <summary>Returns the code of an escaped character, or -1 if the escape is invalid.</summary>
    private int Literal(char letter)
    {
        switch (letter)
        {
            case 'a':
                return '\a';
            case 'f':
                return '\f';
            case 'n':
                return '\n';
            case 'r':
                return '\r';
            case 't':
                return '\t';
            case 'v':
                return '\v';
            case 'x':
                return Hexadecimal();
            case '0':
            case >= '1' and <= '7' when text.Next is >= '0' and <= '7':    // \1 alone is a backreference
                return Octal(letter - '0');
            case < (char)128 when letter != PatternText.End && !(LetterClasses.Letters | LetterClasses.Digits)
                .Contains(letter):
                return letter;
            default:
                text.Fail($"\\{(letter == PatternText.End ? ' ' : letter)} is not a valid escape");
                return -1;
        }
    }

    /// <summary>Parses up to two more digits of an octal escape, given the value of the first.</summary>
    private int Octal(int code)
    {
        for (var i = 0; i < 2 && text.Next is >= '0' and <= '7'; i++)
        {
            code = (code * 8) + text.Take() - '0';
        }
        return code;
    }

    private int Hexadecimal()
    {
        var digits = text.Take("{") ? text.TakeUntil("}") : $"{text.Take()}{text.Take()}";
        if (int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code)
            && code is >= 0 and <= 0x10FFFF)
        {
            return code;
        }
        text.Fail("\\x must be followed by two hex digits, or by a hex code point in {}");
        return -1;
    }

    private AsciiSet Category()
    {
        var name = text.Take("{") ? text.TakeUntil("}") ?? "" : $"{text.Take()}";
        var isNegated = name.StartsWith('^');
        if (LetterClasses.Unicode(isNegated ? name[1..] : name) is { } letters)
        {
            return isNegated ? ~letters : letters;
        }
        text.Fail($"unsupported character class \\p{{{name}}}");
        return default;
    }
}
