using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>
/// Numbers the partitions of a simulated run in order of first appearance, for the run's HTML timeline.
/// </summary>
internal sealed class RecordedPartitions
{
    /// <summary>Stands for no partition.</summary>
    public const int None = -1;

    private readonly Dictionary<string, int> _positions = new(StringComparer.Ordinal);
    private readonly List<string> _names = [];

    /// <summary>The partition names, in the form topic-0.</summary>
    public IReadOnlyList<string> Names => _names;

    public int PositionOf(TopicPartition partition) => PositionOf($"{partition.Topic}-{partition.Partition}");

    /// <summary>
    /// Returns the index of the partition named by an event's fields, or <see cref="None"/>.
    /// </summary>
    public int PositionOf(EventFields fields)
    {
        var partition = fields.Number("partition", None);
        return partition >= 0 && fields.Text("topic") is { } topic
            ? PositionOf($"{topic}-{partition}")
            : None;
    }

    /// <summary>
    /// Returns the index of the partition whose directory holds the file, or <see cref="None"/>.
    /// </summary>
    public int PositionOfFile(string path)
    {
        var end = path.IndexOf('/', StringComparison.Ordinal);
        return _positions.GetAlternateLookup<ReadOnlySpan<char>>()
            .TryGetValue(path.AsSpan(0, end < 0 ? path.Length : end), out var position) ? position : None;
    }

    private int PositionOf(string name)
    {
        if (!_positions.TryGetValue(name, out var position))
        {
            position = _names.Count;
            _names.Add(name);
            _positions.Add(name, position);
        }
        return position;
    }
}
