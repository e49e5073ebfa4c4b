using System;
using System.Collections.Generic;
using System.Globalization;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>
/// Collects the fields of an event that is recorded for the HTML timeline of a simulated run. One instance is
/// reused for all events.
/// </summary>
internal sealed class EventFields(TextPool texts) : ITraceFields
{
    /// <summary>
    /// Larger numbers are stored as text, because the viewer's JavaScript would round them.
    /// </summary>
    private const long ExactMax = 1L << 53;

    private readonly List<EventField> _fields = [];
    private readonly List<long> _values = [];

    public ReadOnlySpan<EventField> Fields => CollectionsMarshal.AsSpan(_fields);

    public ReadOnlySpan<long> Values => CollectionsMarshal.AsSpan(_values);

    public EventFields Clear()
    {
        _fields.Clear();
        _values.Clear();
        return this;
    }

    public void Add(string name, long value)
    {
        if (value is > ExactMax or < -ExactMax)
        {
            Add(name, value.ToString(CultureInfo.InvariantCulture));
            return;
        }
        _fields.Add(new EventField(name, IsText: false));
        _values.Add(value);
    }

    public void Add(string name, string value)
    {
        _fields.Add(new EventField(name, IsText: true));
        _values.Add(texts.PositionOf(value));
    }

    /// <summary>
    /// Returns a field as a number, parsing text if necessary, or else <paramref name="absent"/>.
    /// </summary>
    public long Number(string name, long absent)
    {
        var at = _fields.IndexOf(new EventField(name, IsText: false));
        if (at >= 0)
        {
            return _values[at];
        }
        return long.TryParse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : absent;
    }

    /// <summary>Returns the value of a text field; null if there is no such field.</summary>
    public string? Text(string name)
    {
        var at = _fields.IndexOf(new EventField(name, IsText: true));
        return at < 0 ? null : texts.Texts[(int)_values[at]];
    }
}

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
