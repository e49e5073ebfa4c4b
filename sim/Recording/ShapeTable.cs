using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Recording;

/// <summary>
/// Stores each event schema once and gives it an index. Events of one name usually share a schema, but need
/// not.
/// </summary>
internal sealed class ShapeTable
{
    private readonly Dictionary<string, List<int>> _byName = new(StringComparer.Ordinal);
    private readonly List<EventShape> _shapes = [];
    private readonly List<EventField[]> _fields = [];    // parallel to _shapes

    public IReadOnlyList<EventShape> Shapes => _shapes;

    public int PositionOf(EventGroup group, string name, ReadOnlySpan<EventField> fields)
    {
        if (!_byName.TryGetValue(name, out var positions))
        {
            positions = [];
            _byName.Add(name, positions);
        }
        foreach (var position in positions)
        {
            if (_shapes[position].Group == group && fields.SequenceEqual(_fields[position]))
            {
                return position;
            }
        }
        positions.Add(_shapes.Count);
        _fields.Add(fields.ToArray());
        _shapes.Add(new EventShape(group, name, _fields.Last()));
        return _shapes.Count - 1;
    }
}
