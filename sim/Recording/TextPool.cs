using System;
using System.Collections.Generic;

namespace Testbed.Sim.Recording;

/// <summary>Stores each string of a recording once, so that events can refer to it by index.</summary>
internal sealed class TextPool
{
    private readonly Dictionary<string, int> _positions = new(StringComparer.Ordinal);
    private readonly List<string> _texts = [];

    public IReadOnlyList<string> Texts => _texts;

    public int PositionOf(string text)
    {
        if (!_positions.TryGetValue(text, out var position))
        {
            position = _texts.Count;
            _texts.Add(text);
            _positions.Add(text, position);
        }
        return position;
    }
}
