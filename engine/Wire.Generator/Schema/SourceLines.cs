using System;
using System.Collections.Generic;

namespace Testbed.Wire.Generator.Schema;

/// <summary>Iterates over the lines of a schema file, skipping comments and blank lines.</summary>
internal sealed class SourceLines
{
    private const int SpacesPerLevel = 2;
    private readonly List<SourceLine> _lines = [];
    private int _next;

    public SourceLines(string text)
    {
        var number = 0;
        foreach (var raw in text.Split('\n'))
        {
            var line = raw.TrimEnd('\r', ' ');
            var content = line.TrimStart(' ');
            if (content.Length > 0 && content[0] != '#')
            {
                _lines.Add(new SourceLine(number, LevelOf(number, line.Length - content.Length), content));
            }
            number++;
        }
    }

    /// <summary>The next line, or null at the end.</summary>
    public SourceLine? Peek => _next < _lines.Count ? _lines[_next] : null;

    public SourceLine Take()
    {
        var line = Peek ?? throw new SchemaException(0, "the schema ends too early");
        _next++;
        return line;
    }

    private static int LevelOf(int number, int spaces) =>
        spaces % SpacesPerLevel == 0
            ? spaces / SpacesPerLevel
            : throw new SchemaException(number, $"indent by {SpacesPerLevel} spaces per level");
}

/// <summary>A line of a schema file without its indentation.</summary>
internal sealed class SourceLine(int number, int level, string content)
{
    /// <summary>The zero-based line number.</summary>
    public int Number { get; } = number;

    /// <summary>Depth of indentation, from zero.</summary>
    public int Level { get; } = level;

    public string[] Words { get; } = content.Split([' '], StringSplitOptions.RemoveEmptyEntries);

    public SchemaException Error(string text) => new(Number, text);
}
