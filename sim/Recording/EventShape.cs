using System.Collections.Generic;

namespace Testbed.Sim.Recording;

/// <summary>The schema of one kind of recorded event. An event's values are stored in field order.</summary>
public sealed record EventShape(EventGroup Group, string Name, IReadOnlyList<EventField> Fields);
