using System.Collections.Generic;

namespace Testbed.Sim.Recording;

/// <summary>A compact recording of a run, from which the viewer can show every event.</summary>
/// <param name="Report">How the run ended.</param>
/// <param name="Nodes">The nodes, ordered by id.</param>
/// <param name="Texts">The strings that text fields refer to by index.</param>
/// <param name="Shapes">The schemas that events refer to by index.</param>
/// <param name="Partitions">Names such as topic-0.</param>
/// <param name="Events">Everything that happened, in order.</param>
/// <param name="Messages">The network messages in send order. Message events refer to them by index.</param>
/// <param name="Changes">All state changes of replicas, in order.</param>
/// <param name="Faults">The faults, ordered by start time.</param>
public sealed record RunRecording(
    SimulationReport Report,
    IReadOnlyList<RecordedNode> Nodes,
    IReadOnlyList<string> Texts,
    IReadOnlyList<EventShape> Shapes,
    IReadOnlyList<string> Partitions,
    RecordedEvents Events,
    IReadOnlyList<RecordedMessage> Messages,
    IReadOnlyList<ReplicaChange> Changes,
    IReadOnlyList<FaultSpan> Faults);
