using System.Collections.Generic;
using System.Linq;
using Testbed.Wire.Messages;
using Described = Testbed.Wire.Messages.StreamsGroupDescribeResponseTaskOffset;

namespace Testbed.Node.Groups;

/// <summary>
/// The changelog offsets that a member of a streams group has last reported. No record stores them.
/// </summary>
internal sealed record TaskOffsets(List<Described> Restored, List<Described> Ends)
{
    public static TaskOffsets None => new([], []);

    /// <summary>Keeps one entry for each task of the topology, which bounds the memory.</summary>
    public TaskOffsets With(StreamsGroupHeartbeatRequest request, TopologyLayout layout)
    {
        return new(Known(request.TaskOffsets) ?? Restored, Known(request.TaskEndOffsets) ?? Ends);

        List<Described>? Known(List<StreamsGroupHeartbeatRequestTaskOffset>? sent) => sent?
            .Where(it => layout.Has(new StreamsTask(it.SubtopologyId, it.Partition)))
            .DistinctBy(static it => (it.SubtopologyId, it.Partition))
            .Select(Of)
            .ToList();
    }

    private static Described Of(StreamsGroupHeartbeatRequestTaskOffset sent) =>
        new() { SubtopologyId = sent.SubtopologyId, Partition = sent.Partition, Offset = sent.Offset };
}
